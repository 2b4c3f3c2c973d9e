// How far a joint replay can be trusted.
#pragma once

#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/history/history_protocol.h"

#include <QString>

namespace stopline::replay {

struct ReplayVerdict {
    enum class Kind : std::uint8_t {
        Exact,     ///< The calls agree, and so do the messages that have hashes.
        MayDiffer, ///< Some other data differ, but no contribution to a reduction does.
        Diverged,
    };
    Kind kind = Kind::Exact;
    QString text; ///< It has one or more sentences.

    /// `results` has one for each rank.
    [[nodiscard]] static ReplayVerdict of(std::span<const history::ReplayResult> results,
                                          const RecordingFile& file);
};

} // namespace stopline::replay
