#include "tracelib/preload/rank/process/readable_memory.h"

#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/uio.h>

namespace stopline::preload {

namespace {

/// Reading the list of mappings takes about as long as this many questions about single pages.
constexpr std::uint32_t kQuestionsPerMapping = 256;

/// The kernel compares the word with a value, and moves no waiter.
bool futexCanRead(Word address) {
    const Word word = address & ~Word{3};
    return kernel(SYS_futex, word, FUTEX_CMP_REQUEUE_PRIVATE, 0, 0, word, 0) != -EFAULT;
}

} // namespace

bool ReadableMemory::hasNow(Word begin, std::uint64_t bytes) {
    const Word last = toWord(std::uint64_t(begin) + bytes - 1);
    char ends[2];
    const iovec to{ends, sizeof ends};
    const iovec from[] = {{fromWord<void*>(begin), 1}, {fromWord<void*>(last), 1}};
    if (kernel(SYS_process_vm_readv, rank.pid, &to, 1, &from, 2, 0) == sizeof ends) {
        return true;
    }
    // A container may forbid that call, and it refuses the memory of drivers. XPMEM's is ordinary memory, but
    // reading a GPU's through the bus is very slow.
    return futexCanRead(begin) && futexCanRead(last) && !rank.gpu.isKnown();
}

std::optional<Word> ReadableMemory::unreadableBlock(Word element, std::span<const trace::Run> runs,
                                                    std::uint64_t bytes) {
    for (std::int64_t left = toWord(bytes); const trace::Run& run : runs) {
        const Word first = element + run.offset;
        const std::int64_t all = run.bytes * run.count;
        const Word last = first + (all <= left ? run.count - 1 : (left - 1) / run.bytes) * run.stride;
        if (!hasPage(std::uint64_t(first) / kPage)) {
            return first;
        }
        if (last != first && !hasPage(std::uint64_t(last) / kPage)) {
            return last;
        }
        if (left -= all; left <= 0) {
            break;
        }
    }
    return std::nullopt;
}

bool ReadableMemory::learn(std::uint64_t page) {
    const auto holdsPage = [page](const std::atomic<std::uint64_t>& entry) {
        const std::uint64_t mapping = entry.load(std::memory_order_relaxed);
        return page - (mapping >> kCountBits) < (mapping & kMostCount);
    };
    if (std::ranges::none_of(m_mappings, holdsPage)) {
        if (!hasNow(toWord(page * kPage))) {
            return false;
        }
        learnMapping(page);
    }
    m_pages[page % kPages].store(page + 1, std::memory_order_relaxed);
    return true;
}

/// For programs whose messages wander through a large array.
void ReadableMemory::learnMapping(std::uint64_t page) {
    const std::uint32_t questions = m_questions.fetch_add(1, std::memory_order_relaxed) + 1;
    if (questions % kQuestionsPerMapping != 0) {
        return;
    }
    const AddressRange range = mappingOf(page * kPage).range;
    const std::uint64_t first = range.begin / kPage;
    if (first >> (64 - kCountBits) == 0) {
        m_mappings[questions / kQuestionsPerMapping % kMappings].store(
            first << kCountBits | std::min(range.bytes / kPage, kMostCount), std::memory_order_relaxed);
    }
}

void ReadableMemory::forget(const void* begin, std::size_t bytes) {
    if (m_questions.load(std::memory_order_relaxed) == 0) {
        return;
    }
    const AddressRange range = AddressRange{std::uint64_t(toWord(begin)), bytes}.wholePages();
    const std::uint64_t first = range.begin / kPage;
    const std::uint64_t count = range.bytes / kPage;
    for (std::atomic<std::uint64_t>& entry : m_mappings) {
        const std::uint64_t mapping = entry.load(std::memory_order_relaxed);
        if (const std::uint64_t start = mapping >> kCountBits;
            start < first + count && first < start + (mapping & kMostCount)) {
            entry.store(0, std::memory_order_relaxed);
        }
    }
    for (std::uint64_t i = 0; i < std::min<std::uint64_t>(count, kPages); ++i) {
        std::atomic<std::uint64_t>& entry = m_pages[(first + i) % kPages];
        if (entry.load(std::memory_order_relaxed) - 1 - first < count) {
            entry.store(0, std::memory_order_relaxed);
        }
    }
}

} // namespace stopline::preload
