#include "replay/model/recording/value_filter.h"

#include "tracelib/format/logs/tagged_values.h"

namespace stopline::replay {

namespace {

trace::ValueReader readValueLog(std::string_view values) {
    return {reinterpret_cast<const std::byte*>(values.data()), values.size()};
}

/// Items are coded relative to earlier ones, so a log can only be changed by writing it again.
class ValueLogCopy {
  public:
    template <typename Keeps>
    ValueLogCopy(std::string_view values, Keeps keeps) {
        for (trace::ValueReader log = readValueLog(values); log.kind() != trace::ValueKind::None;
             log.next()) {
            m_event = log.event();
            if (keeps(log)) {
                add(log.kind(), log.value(), log.bytes());
            }
        }
    }

    void add(trace::ValueKind kind, std::int64_t value, const std::byte* bytes) {
        const bool hasBytes = trace::carriesBytes(kind) && value > 0;
        const std::size_t used = m_log.size();
        m_log.resize(used + trace::ValueWriter::kItemBytes + (hasBytes ? std::size_t(value) : 0));
        auto* const end = reinterpret_cast<std::byte*>(m_log.data() + used);
        m_log.resize(used + m_writer.put(end, kind, m_event, value, bytes));
    }
    [[nodiscard]] std::string take() { return std::move(m_log); }

  private:
    std::string m_log;
    trace::ValueWriter m_writer;
    std::uint64_t m_event = 0;
};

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
    return ValueLogCopy(values, [kind](const trace::ValueReader& log) { return log.kind() != kind; }).take();
}

std::string withoutSentSamples(std::string_view values) {
    const auto keeps = [](const trace::ValueReader& log) {
        return !trace::hasTag(log, trace::ValueTag::SentSample);
    };
    return ValueLogCopy(values, keeps).take();
}

void appendCheckItems(std::string& values, std::span<const std::string> items) {
    ValueLogCopy copy(values, [](const trace::ValueReader&) { return true; });
    for (const std::string& item : items) {
        copy.add(trace::ValueKind::Check, std::ssize(item), reinterpret_cast<const std::byte*>(item.data()));
    }
    values = copy.take();
}

} // namespace stopline::replay
