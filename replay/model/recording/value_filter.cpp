#include "replay/model/recording/value_filter.h"

namespace stopline::replay {

namespace {

trace::ValueReader readValueLog(std::string_view values) {
    return {reinterpret_cast<const std::byte*>(values.data()), values.size()};
}

} // namespace

bool hasRandomBytes(std::string_view values) {
    for (trace::ValueReader log = readValueLog(values); log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() == trace::ValueKind::Random && log.value() > 0) {
            return true;
        }
    }
    return false;
}

std::string withoutValuesOf(trace::ValueKind kind, std::string_view values) {
    std::string kept;
    trace::ValueWriter writer;
    for (trace::ValueReader log = readValueLog(values); log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() == kind) {
            continue;
        }
        const bool hasBytes = trace::carriesBytes(log.kind()) && log.value() > 0;
        const std::size_t used = kept.size();
        kept.resize(used + trace::ValueWriter::kItemBytes + (hasBytes ? std::size_t(log.value()) : 0));
        auto* const end = reinterpret_cast<std::byte*>(kept.data() + used);
        kept.resize(used + writer.put(end, log.kind(), log.event(), log.value(), log.bytes()));
    }
    return kept;
}

} // namespace stopline::replay
