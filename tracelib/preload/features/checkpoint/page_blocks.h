// After a fork, the first write to each page costs a fault and a copy. The kernel copies an aligned block of
// 2 MiB several times faster. That changes no contents and no mapping, so threads may run meanwhile.
#pragma once

#include "tracelib/preload/base/kernel.h"

#include <new>
#include <span>
#include <sys/mman.h>

namespace stopline::preload {

struct PageBlock {
    static constexpr std::uint64_t kBytes = 2 << 20;

    std::uint32_t number = 0;

    [[nodiscard]] static unsigned pages() { return unsigned(kBytes / machine::pageBytes()); }
    [[nodiscard]] std::uint64_t address() const { return number * kBytes; }
    /// Takes the write faults of all its pages at once.
    void makeWritable() const;
};

/// Counts the pages of a block that this process alone maps. It keeps /proc/self/pagemap open while it lives,
/// and calls nothing in libc.
class PageOwnership {
  public:
    struct Count {
        unsigned present = 0;
        unsigned own = 0; ///< No other process maps these pages.
    };

    PageOwnership();
    ~PageOwnership();
    PageOwnership(const PageOwnership&) = delete;
    PageOwnership& operator=(const PageOwnership&) = delete;

    [[nodiscard]] Count of(PageBlock block, unsigned firstPage = 0,
                           unsigned pages = PageBlock::pages()) const;

  private:
    long m_file;
};

/// Lists the blocks of the process's private, anonymous memory that are in use. It is part of the tables of
/// HotBlocks and of the companion process.
class PageBlocks {
  public:
    static constexpr std::size_t kFewest = 8;
    static constexpr std::size_t kMost = 1 << 14;

    /// Returns false before Linux 5.14.
    [[nodiscard]] static bool areSupported();
    /// Lists the blocks. It finds none without that support, or in a process with fewer than kFewest.
    void list(std::uint64_t privateBytes);
    /// Returns the blocks in ascending order.
    [[nodiscard]] std::span<const PageBlock> all() const { return {m_blocks, m_count}; }
    /// Gives the process its own copy, in a huge page if possible. It calls nothing in libc.
    void copy(PageBlock block);

  private:
    PageBlock m_blocks[kMost] = {};
    std::size_t m_count = 0;
    bool m_usesHugePages = false;
};

/// Maps a table of blocks once the process is large enough to need it. Returns false if there is none.
template <typename Table>
bool provideForBlocks(Table*& table, std::uint64_t privateBytes) {
    if (table == nullptr && privateBytes >= PageBlocks::kFewest * PageBlock::kBytes) {
        void* memory = mapAside(-1, sizeof(Table), PROT_READ | PROT_WRITE);
        table = memory != nullptr ? new (memory) Table : nullptr;
    }
    return table != nullptr;
}

} // namespace stopline::preload
