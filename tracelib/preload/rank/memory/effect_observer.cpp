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

void checkRead(std::span<const std::byte> data) {
    void (*const volatile call)(const void*, std::size_t) = readsRange; // the compiler must not inline it
    call(data.data(), data.size());
}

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
    if (index >= order.enough) {
        reportMemoryEvent(MemoryEvent::EnoughSeen);
    } else if (index >= trace::MemoryArea::kMostDigests) {
        return;
    } else if (order.compares == 0) {
        memoryArea().digests[index] = static_cast<std::uint32_t>(digest);
    } else if (index >= order.expected || memoryArea().digests[index] != static_cast<std::uint32_t>(digest)) {
        reportMemoryEvent(ifOther);
    }
}

void EffectObserver::findUnsetRuns(std::span<const std::byte> data) {
    m_runCount = 0;
    std::uint32_t word = 0;
    for (std::size_t at = 0; at + sizeof word <= data.size(); at += sizeof word) {
        std::memcpy(&word, &data[at], sizeof word);
        if (word != trace::kUnsetWord) {
            continue;
        }
        if (m_runCount != 0 && m_runs[m_runCount - 1].end == at) {
            m_runs[m_runCount - 1].end += sizeof word;
        } else if (m_runCount < std::size(m_runs)) {
            m_runs[m_runCount++] = {at, at + sizeof word};
        }
    }
}

void EffectObserver::noteMessage(std::span<const std::byte> data, std::uint64_t reduction) {
    checkRead(data);
    if (reduction != 0) {
        m_reduction = reduction;
        m_reducedBytes = data.size();
        findUnsetRuns(data);
    }
    observe(binaryDigest(data, m_control.order.coarse != 0), MemoryEvent::OtherMessage);
}

void EffectObserver::spoilResult(std::span<std::byte> result, std::uint64_t call) const {
    if (call != m_reduction || result.size() != m_reducedBytes) {
        return;
    }
    for (const Run& run : std::span(m_runs, m_runCount)) {
        std::memset(&result[run.begin], trace::kUnsetByte, run.end - run.begin);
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
