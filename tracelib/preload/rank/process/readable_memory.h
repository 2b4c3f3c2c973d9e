// Tells whether the processor can read a buffer. A GPU-aware MPI accepts addresses that only the device can.
#pragma once

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/base/pages.h"

#include <atomic>
#include <optional>

namespace stopline::preload {

/// Remembers readable pages, so that a buffer which is used again costs no system call. It is part of `rank`,
/// and any thread may use it. Only the ends of a range are examined, because a valid buffer lies in one kind
/// of memory.
class ReadableMemory {
  public:
    /// The result can be true for memory that libc has released since. A program that passes such memory is
    /// invalid.
    [[nodiscard]] bool has(Word begin, std::uint64_t bytes = 1) {
        return hasPage(std::uint64_t(begin) / kPage) && hasPage((std::uint64_t(begin) + bytes - 1) / kPage);
    }
    /// Returns the first block of a derived datatype that is unreadable, or nothing. The parts of one element
    /// can lie in several objects. `bytes` is the size of the message, which may end inside the element.
    [[nodiscard]] std::optional<Word> unreadableBlock(Word element, std::span<const trace::Run> runs,
                                                      std::uint64_t bytes);
    /// Asks the kernel instead of the cache.
    [[nodiscard]] static bool hasNow(Word begin, std::uint64_t bytes = 1);

    /// Call it when the range may have become unreadable.
    void forget(const void* begin, std::size_t bytes);

  private:
    /// This unit is a part of a page of any size.
    static constexpr std::uint64_t kPage = machine::kSmallestPageBytes;
    static constexpr std::size_t kPages = 1024;
    static constexpr std::size_t kMappings = 16;
    /// An entry of m_mappings holds a first page above a number of pages.
    static constexpr unsigned kCountBits = 28;
    static constexpr std::uint64_t kMostCount = (std::uint64_t{1} << kCountBits) - 1;

    bool hasPage(std::uint64_t page) {
        return m_pages[page % kPages].load(std::memory_order_relaxed) == page + 1 || learn(page);
    }
    bool learn(std::uint64_t page);
    void learnMapping(std::uint64_t page);

    std::atomic<std::uint64_t> m_pages[kPages] = {}; ///< These are page numbers plus 1.
    std::atomic<std::uint64_t> m_mappings[kMappings] = {};
    std::atomic<std::uint32_t> m_questions{0}; ///< This counts the questions to the kernel.
};

} // namespace stopline::preload
