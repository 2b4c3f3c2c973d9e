#include "tracelib/preload/features/checkpoint/page_blocks.h"

#include "tracelib/preload/base/aside.h"
#include "tracelib/preload/base/own_reads.h"
#include "tracelib/preload/base/pages.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>

namespace stopline::preload {

namespace {

constexpr int kPopulateWrite = 23; // MADV_POPULATE_WRITE of Linux 5.14
constexpr int kCollapse = 25;      // MADV_COLLAPSE of Linux 6.1

/// MADV_COLLAPSE itself ignores this setting.
bool hostAllowsHugePages() {
    char setting[64];
    readText("/sys/kernel/mm/transparent_hugepage/enabled", setting, sizeof setting);
    return setting[0] != '\0' && std::strstr(setting, "[never]") == nullptr;
}

} // namespace

void PageBlock::makeWritable() const {
    kernel(SYS_madvise, address(), kBytes, kPopulateWrite);
}

PageOwnership::PageOwnership()
    : m_file(kernel(SYS_openat, AT_FDCWD, "/proc/self/pagemap", O_RDONLY | O_CLOEXEC)) {}

PageOwnership::~PageOwnership() {
    kernel(SYS_close, m_file);
}

PageOwnership::Count PageOwnership::of(PageBlock block, unsigned firstPage, unsigned pages) const {
    constexpr std::uint64_t kPresent = 1ULL << 63;
    constexpr std::uint64_t kOfFile = 1ULL << 61;
    constexpr std::uint64_t kExclusive = 1ULL << 56;
    std::uint64_t entries[PageBlock::kBytes / machine::kSmallestPageBytes];
    const long bytes = kernel(SYS_pread64, m_file, entries, pages * sizeof *entries,
                              (block.address() / machine::pageBytes() + firstPage) * sizeof *entries);
    noteOwnRead();
    Count count;
    for (long i = 0; i < bytes / long{sizeof *entries}; ++i) {
        // NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult): the kernel has filled it
        if ((entries[i] & (kPresent | kOfFile)) == kPresent) {
            ++count.present;
            count.own += (entries[i] & kExclusive) != 0 ? 1 : 0;
        }
    }
    return count;
}

bool PageBlocks::areSupported() {
    return kernel(SYS_madvise, 0, 0, kPopulateWrite) == 0;
}

void PageBlocks::list(std::uint64_t privateBytes) {
    constexpr std::uint64_t kMostReservedPerUsed = 64; // sanitizers and allocators reserve terabytes
    m_count = 0;
    if (privateBytes < kFewest * PageBlock::kBytes || !areSupported()) {
        return;
    }
    m_usesHugePages = hostAllowsHugePages();
    const PageOwnership pages;
    forEachMapping([&](const MappedRange& mapping, std::string_view path) {
        const AddressRange range = mapping.range;
        if (!mapping.writable || mapping.shared || !path.empty() || liesAside(range.begin) ||
            range.bytes / kMostReservedPerUsed > privateBytes ||
            range.end() / PageBlock::kBytes > UINT32_MAX) {
            return 0;
        }
        for (PageBlock block{std::uint32_t((range.begin + PageBlock::kBytes - 1) / PageBlock::kBytes)};
             block.address() + PageBlock::kBytes <= range.end() && m_count < kMost; ++block.number) {
            if (pages.of(block, 0, 1).present != 0) {
                m_blocks[m_count++] = block;
            }
        }
        return 0;
    });
    m_count = m_count < kFewest ? 0 : m_count;
}

void PageBlocks::copy(PageBlock block) {
    if (m_usesHugePages) {
        // The kernel passes over a block without a writable page, and over a shared huge page.
        kernel(SYS_madvise, block.address(), machine::pageBytes(), kPopulateWrite);
        const long result = kernel(SYS_madvise, block.address(), PageBlock::kBytes, kCollapse);
        if (result == 0) {
            return;
        }
        m_usesHugePages = result != -ENOMEM; // each further attempt would compact the host's memory
    }
    block.makeWritable();
}

} // namespace stopline::preload
