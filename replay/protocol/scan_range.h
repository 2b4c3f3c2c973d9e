// The part of a rank's past that a scan covers. See resources/docs/internals/scan.md.
#pragma once

#include "replay/protocol/mark.h"

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

namespace stopline::seek {

/// A moment between two MPI calls.
struct ScanBorder {
    std::uint64_t after = 0;  ///< an event of the first call
    std::uint64_t before = 0; ///< An event of the second call, or zero if there is no border.
    /// It has only hops. Without it, the border is the entry of the second call.
    std::optional<Mark> moment = {};
    friend bool operator==(const ScanBorder&, const ScanBorder&) = default;
    auto fields() { return std::tie(after, before, moment); }
};

struct ScanRange {
    ScanBorder from = {};
    ScanBorder to = {};
    bool exited = false;          ///< the past ends with the rank's log, not at the query's mark
    int ranksOnHost = 1;          ///< So many ranks of the host are scanned at the same time.
    std::string keptSources = {}; ///< see source::setKeptSources()
    friend bool operator==(const ScanRange&, const ScanRange&) = default;
    auto fields() { return std::tie(from, to, exited, ranksOnHost, keptSources); }
};

} // namespace stopline::seek
