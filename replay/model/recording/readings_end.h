// Tells the user of a re-execution that a flight recording lacks a rank's later clock readings.
#pragma once

#include "replay/model/describe/words.h"
#include "tracelib/format/logs/values.h"

#include <QString>

#include <string_view>

namespace stopline::replay {

/// Returns the warning, or an empty text if the value log has all readings. A log that has reached its
/// largest size takes long to read. It is left to the re-execution, which reports the end when it gets there.
[[nodiscard]] inline QString missingReadingsText(RankId rank, std::string_view values) {
    if (values.size() > trace::kValueBytes / 2) {
        return {};
    }
    for (trace::ValueReader log(reinterpret_cast<const std::byte*>(values.data()), values.size());
         log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() == trace::ValueKind::ReadingsEnd) {
            return QStringLiteral(
                       "The recording has the clock readings and random bytes of rank %1 only up to "
                       "its event %2. A re-execution gets real ones after that, and may take another "
                       "path. A recording without --last keeps more of them.")
                .arg(rankText(rank), QString::number(log.event()));
        }
    }
    return {};
}

} // namespace stopline::replay
