#include "replay/analyses/comparison/log_cursor.h"

#include "tracelib/format/logs/input_record.h"

#include <algorithm>

namespace stopline::compare {

using trace::CallRecord;
using trace::EffectKind;

bool LogCursor::fill(std::uint64_t size) {
    constexpr std::uint64_t kAtOnce = 256 << 10;
    if (m_position + size > m_bufferStart + m_buffer.size()) {
        m_buffer = m_source.read(trace::kCallStream, m_bufferStart = m_position, std::max(size, kAtOnce));
    }
    return m_position + size <= m_bufferStart + m_buffer.size();
}

void LogCursor::noteRead(const CallRecord& header) {
    using trace::InputRecord;
    constexpr std::uint64_t kLookedAt = 512;
    const auto isOf = [&header](std::string_view function) {
        return header.arguments == std::uint32_t(trace::contentHash(function.data(), function.size()));
    };
    const std::uint64_t size = std::min<std::uint64_t>(header.bytes, sizeof(InputRecord) + kLookedAt);
    if (size <= sizeof(InputRecord) || !(isOf("read") || isOf("mmap")) || !fill(size)) {
        return;
    }
    const auto& record =
        *reinterpret_cast<const InputRecord*>(m_buffer.data() + (m_position - m_bufferStart));
    const std::uint64_t bytes = record.data().size();
    const auto start = record.data().first(std::min(bytes, size - sizeof record));
    m_reads->push_back({record.hash, bytes,
                        std::ranges::any_of(start, [](std::byte one) { return one < std::byte{'\t'}; })});
}

const CallRecord* LogCursor::current() {
    if (!std::exchange(m_started, true)) {
        m_position = m_bufferStart = m_source.firstRecord();
    }
    const auto rest = [this] {
        return std::as_bytes(std::span(m_buffer)).subspan(m_position - m_bufferStart);
    };
    while (!m_ended && fill(sizeof(CallRecord))) {
        const auto header = *reinterpret_cast<const CallRecord*>(rest().data());
        if (header.bytes < sizeof header || header.bytes % 8 != 0) {
            break;
        }
        if (header.function == trace::kInputRecord) { // can be large, so it is not read whole
            if (m_reads != nullptr) {
                noteRead(header);
            }
            m_position += header.bytes;
        } else if (const CallRecord* record = fill(header.bytes) ? trace::validRecord(rest()) : nullptr) {
            return record;
        } else {
            break;
        }
    }
    m_ended = true;
    return nullptr;
}

CallData LogCursor::dataOf(std::uint64_t endEvent) {
    const CallRecord* record = current();
    for (; record != nullptr && record->event < endEvent; record = current()) {
        m_position += record->bytes;
    }
    CallData data;
    if (record == nullptr || record->event != endEvent) {
        return data;
    }
    m_position += record->bytes;
    trace::forEachEffect(trace::effectsOf(*record), [&data](const trace::Effect& effect) {
        const std::uint32_t base = effect.base;
        if (effect.kind == EffectKind::Remember) {
            data.remembered.push_back(std::uint32_t(effect.value));
        } else if (effect.kind == EffectKind::Packed) {
            data.inPlaceType = trace::signatureOf(effect);
        } else if (effect.kind >= EffectKind::Sent && effect.kind <= EffectKind::Produced) {
            const trace::Payload& payload = trace::payloadOf(effect);
            (effect.kind == EffectKind::Sent ? data.sent : data.filled)
                .emplace(base, CallData::Piece{{effect.value, payload.hash, payload.position},
                                               trace::signatureOf(effect)});
        }
    });
    // Without contents, the hashes of the senders are compared.
    m_contentsEnded = m_contentsEnded || std::ranges::any_of(data.filled, [this](const auto& entry) {
                          const Block& block = entry.second.block;
                          return block.bytes != 0 && block.position + block.bytes > m_source.contentsEnd();
                      });
    if (m_contentsEnded) {
        data.filled.clear();
    }
    return data;
}

} // namespace stopline::compare
