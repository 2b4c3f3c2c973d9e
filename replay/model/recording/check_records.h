// These functions read the check records in a rank's value log.
#pragma once

#include "tracelib/format/logs/check_log.h"
#include "tracelib/format/logs/values.h"

#include <QByteArray>

#include <vector>

namespace stopline::replay {

/// Visits the sound check records of a value log. Returns the event of the log's last item.
template <typename Visit>
EventIndex forEachCheckRecord(const QByteArray& values, Visit visit) {
    trace::ValueReader log(reinterpret_cast<const std::byte*>(values.constData()),
                           std::size_t(values.size()));
    for (trace::CheckRecord record; log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() == trace::ValueKind::Check && log.value() > 0 &&
            trace::decodeCheckRecord({log.bytes(), std::size_t(log.value())}, record)) {
            visit(record);
        }
    }
    return EventIndex(log.event());
}

/// Decodes the list of numbers in the text of a record.
[[nodiscard]] inline std::vector<std::int64_t> numbersOf(std::string_view text) {
    std::vector<std::int64_t> numbers;
    for (trace::ByteReader reader(std::as_bytes(std::span(text))); reader.ok() && !reader.atEnd();) {
        numbers.push_back(reader.signedVarint());
    }
    return numbers;
}

/// Returns true if the rank had no room for further records.
[[nodiscard]] inline bool isFullLog(const QByteArray& values) {
    return std::size_t(values.size()) + trace::kMaxRandomBytes >= trace::kValueBytes;
}

} // namespace stopline::replay
