#include "replay/debugger/session/record/recorded_values.h"

#include "tracelib/format/logs/tagged_values.h"

namespace stopline::replay {

namespace {

/// Times and random numbers of a rank as recorded, without what is said of the data that it sent behind an
/// event, and of where its memory was: they may be others.
QByteArray withoutFoundBehind(const QByteArray& values, EventIndex last) {
    trace::ValueReader reader(reinterpret_cast<const std::byte*>(values.constData()),
                              std::size_t(values.size()));
    trace::ValueWriter writer;
    QByteArray kept;
    kept.reserve(values.size());
    std::vector<std::byte> item;
    for (; reader.kind() != trace::ValueKind::None; reader.next()) {
        if ((reader.kind() == trace::ValueKind::Sent || reader.kind() == trace::ValueKind::Check ||
             trace::isWrittenWhole(reader.kind()) || trace::hasTag(reader, trace::ValueTag::SentSample)) &&
            reader.event() > last.value()) {
            continue;
        }
        const bool random = trace::carriesBytes(reader.kind()) && reader.value() > 0;
        item.resize(trace::ValueWriter::kItemBytes + (random ? std::size_t(reader.value()) : 0));
        const std::size_t used =
            writer.put(item.data(), reader.kind(), reader.event(), reader.value(), reader.bytes());
        kept.append(reinterpret_cast<const char*>(item.data()), qsizetype(used));
    }
    return kept;
}

} // namespace

QByteArray RecordedValues::of(RankId rank) const {
    const auto it = m_values.find(rank);
    return it == m_values.end() ? QByteArray() : it->second;
}

void RecordedValues::extend(RankId rank, const QByteArray& values) {
    if (values.size() > of(rank).size()) {
        set(rank, values);
    }
}

bool RecordedValues::noteSent(RankId rank, std::uint64_t count, std::uint64_t hash) {
    return m_sent.try_emplace({rank, count}, hash).first->second == hash;
}

void RecordedValues::forgetSentAfter(const std::vector<EventIndex>& last) {
    m_sent.clear();
    for (auto& [rank, values] : m_values) {
        values = withoutFoundBehind(values, last[std::size_t(rank.value())]);
    }
}

} // namespace stopline::replay
