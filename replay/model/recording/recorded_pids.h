// Whether the ranks of a re-execution get their recorded process ids. See
// tracelib/preload/logs/values/process_id.h.
#pragma once

#include "tracelib/format/logs/tagged_values.h"

#include <span>
#include <string_view>

namespace stopline::replay {

/// Ranks pass their ids to each other, so the choice holds for the whole job.
enum class PidChoice : std::uint8_t {
    NotAsked, ///< No rank has read its id.
    Recorded,
    Real, ///< A rank may use an id where it cannot be translated.
};

[[nodiscard]] inline trace::PidUse pidUseIn(std::string_view values) {
    return trace::pidUseOf({reinterpret_cast<const std::byte*>(values.data()), values.size()});
}

[[nodiscard]] inline PidChoice choosePids(std::span<const trace::PidUse> ranks) {
    bool isAsked = false;
    bool escapes = false;
    for (const trace::PidUse& rank : ranks) {
        isAsked = isAsked || rank.pid != 0;
        escapes = escapes || rank.escapes;
    }
    if (!isAsked) {
        return PidChoice::NotAsked;
    }
    return escapes ? PidChoice::Real : PidChoice::Recorded;
}

} // namespace stopline::replay
