#include "tracelib/preload/rank/memory/effect_observer.h"

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/rank/memory/memory_area.h"

#include <algorithm>
#include <cstring>
#include <unistd.h>

namespace stopline::preload {

using trace::MemoryEvent;

namespace {

constexpr std::uint64_t kEachByte = 0x0101'0101'0101'0101;

/// Turns each byte that is kUnsetByte into 0, which is its value in the replay without that fill.
constexpr std::uint64_t withoutUnset(std::uint64_t word) {
    const std::uint64_t other = word ^ trace::kUnsetByte * kEachByte;
    const std::uint64_t nonZero = (((other & 0x7f * kEachByte) + 0x7f * kEachByte) | other) >> 7 & kEachByte;
    return word & nonZero * 0xff;
}
static_assert(withoutUnset(0x7b7a'fb00'7b7b'017c) == 0x007a'fb00'0000'017c);

/// True for a double beyond 1e150, an infinity or a NaN. Rounding errors produce none of these.
constexpr bool isHuge(std::uint64_t word) {
    return (word >> 52 & 0x7ff) >= 0x5f2;
}

template <typename Filter>
std::uint64_t digestOf(std::span<const std::byte> data, Filter filter) {
    std::uint64_t digest = data.size();
    std::uint64_t word = 0;
    for (; data.size() >= sizeof word; data = data.subspan(sizeof word)) {
        std::memcpy(&word, data.data(), sizeof word);
        digest = mixKey(digest, toWord(filter(word)));
    }
    word = 0;
    for (const std::byte byte : data) {
        word = word << 8 | static_cast<std::uint8_t>(byte);
    }
    return mixKey(digest, toWord(filter(word)));
}

std::uint64_t binaryDigest(std::span<const std::byte> data, bool coarse) {
    return coarse ? digestOf(data, [](std::uint64_t word) { return isHuge(withoutUnset(word)); })
                  : digestOf(data, [](std::uint64_t word) { return withoutUnset(word); });
}

/// Keeps the words of a text, which include "inf" and "nan", and the number of its long runs of digits.
std::uint64_t coarseTextDigest(std::span<const std::byte> text) {
    constexpr std::size_t kLongRun = 30;
    std::uint64_t digest = 0;
    std::size_t digits = 0;
    for (const std::byte byte : text) {
        const auto character = static_cast<char>(byte);
        digits = character >= '0' && character <= '9' ? digits + 1 : 0;
        if (digits == kLongRun || character == '*' || (character >= 'A' && (character | ' ') != 'e')) {
            digest = mixKey(digest, digits != 0 ? '0' : character);
        }
    }
    return digest;
}

} // namespace

void EffectObserver::observe(std::uint64_t digest, MemoryEvent ifOther) {
    const trace::MemoryOrder& order = m_control.order;
    const std::uint64_t index = std::atomic_ref(m_control.observations)++;
    const std::uint32_t found = static_cast<std::uint32_t>(digest) | 1U;
    if (index >= order.enough) {
        return reportMemoryEvent(MemoryEvent::EnoughSeen);
    }
    if (index >= trace::MemoryArea::kMostDigests) {
        return;
    }
    std::uint32_t& stored = memoryArea().digests[index];
    if (order.compares == 0) {
        stored = found;
    } else if (index >= order.expected || (stored != found && stored != 0)) {
        reportMemoryEvent(ifOther);
    }
}

void EffectObserver::findUnsetRuns(std::span<const std::byte> data) {
    std::uint64_t& used = m_latest.used = 0;
    std::uint32_t word = 0;
    for (std::size_t at = 0; at + sizeof word <= data.size(); at += sizeof word) {
        std::memcpy(&word, &data[at], sizeof word);
        if (word != trace::kUnsetWord) {
            continue;
        }
        if (used != 0 && m_latest.bounds[used - 1] == at) {
            m_latest.bounds[used - 1] += sizeof word;
        } else if (used < std::size(m_latest.bounds)) {
            m_latest.bounds[used++] = at;
            m_latest.bounds[used++] = at + sizeof word;
        }
    }
}

/// A few messages of each call stand for the others.
void EffectObserver::keepLatest() {
    trace::UnsetRuns* const sent = memoryArea().sent;
    trace::UnsetRuns* const first =
        std::ranges::find(sent, sent + m_control.sentCount, m_latest.key, &trace::UnsetRuns::key);
    const std::uint32_t count = first != sent + m_control.sentCount ? ++first->count : 1;
    if ((count <= 2 || count == 8) && m_control.sentCount < trace::MemoryArea::kMostMessages) {
        m_latest.count = count;
        sent[m_control.sentCount++] = m_latest;
    }
}

void EffectObserver::noteMessage(std::span<const std::byte> data, const Message& message) {
    checkRead(data);
    m_latest.event = message.event;
    m_latest.hash = message.hash;
    m_latest.key = message.key;
    m_latest.bytes = data.size();
    findUnsetRuns(data);
    if (m_latest.used != 0) {
        keepLatest();
    }
    observe(binaryDigest(data, m_control.order.coarse != 0), MemoryEvent::OtherMessage);
}

void EffectObserver::spoilResult(std::span<std::byte> result, std::uint64_t event) const {
    for (std::size_t i = 0; event == m_latest.event && result.size() == m_latest.bytes && i < m_latest.used;
         i += 2) {
        std::memset(&result[m_latest.bounds[i]], trace::kUnsetByte,
                    m_latest.bounds[i + 1] - m_latest.bounds[i]);
    }
}

void EffectObserver::spoilMessage(std::span<std::byte> piece, std::uint64_t offset,
                                  const Message& message) const {
    const trace::MemoryOrder& order = m_control.order;
    const auto fill = [&](std::uint64_t begin, std::uint64_t end, std::uint8_t value) {
        begin = std::max(begin, offset);
        end = std::min(end, offset + piece.size());
        if (begin < end) {
            std::memset(&piece[begin - offset], value, end - begin);
        }
    };
    const std::span all(memoryArea().received, order.receivedCount);
    for (trace::UnsetRuns& runs :
         std::ranges::equal_range(all, message.event, {}, &trace::UnsetRuns::event)) {
        if (runs.hash != 0 && runs.hash != message.hash) {
            continue;
        }
        runs.count += offset == 0 ? 1 : 0;
        for (std::size_t i = 0; i < runs.used; i += 2) {
            fill(runs.bounds[i], runs.bounds[i + 1], 0);
            if (runs.selected != 0) {
                fill(std::max(runs.bounds[i], order.from), std::min(runs.bounds[i + 1], order.to),
                     trace::kUnsetByte);
            }
        }
    }
}

void EffectObserver::noteWrite(int descriptor, std::span<const std::byte> data) {
    if (thread.inLibrary || data.data() == nullptr) {
        return;
    }
    checkRead(data);
    const bool coarse = m_control.order.coarse != 0;
    if (descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO) {
        observe(coarse ? coarseTextDigest(data) : digestOf(data, [](std::uint64_t word) { return word; }),
                MemoryEvent::OtherOutput);
    } else if (!coarse) { // a text file would vary in its length
        observe(binaryDigest(data, false), MemoryEvent::OtherFile);
    }
}

} // namespace stopline::preload
