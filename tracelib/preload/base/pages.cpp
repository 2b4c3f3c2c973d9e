#include "tracelib/preload/base/pages.h"

#include "tracelib/preload/base/own_reads.h"
#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <span>
#include <sys/mman.h>
#include <sys/sysinfo.h>
#include <utility>

namespace stopline::preload {

namespace {

/// The kernel walks the page tables to answer, so it is asked only after the host's swap space has changed.
bool mayHaveSwappedPages() {
    static constinit std::atomic<std::uint64_t> freeSwapWhenAsked{UINT64_MAX};
    static constinit std::atomic<bool> hasSwappedPages{true};
    struct sysinfo host {};
    if (kernel(SYS_sysinfo, &host) != 0) {
        return true;
    }
    if (host.freeswap == host.totalswap) {
        return false;
    }
    if (freeSwapWhenAsked.load() != host.freeswap) {
        char sums[2048];
        readText("/proc/self/smaps_rollup", sums, sizeof sums);
        const char* line = std::strstr(sums, "\nSwap:");
        hasSwappedPages = line == nullptr || std::strtoull(line + std::strlen("\nSwap:"), nullptr, 10) != 0;
        freeSwapWhenAsked = host.freeswap;
    }
    return hasSwappedPages.load();
}

} // namespace

Word mapPagesNear(std::uint64_t address, std::uint64_t bytes) {
    constexpr int kFlags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
    // A mere hint is passed over if the gap has no room to align huge pages.
    const long exact =
        kernel(SYS_mmap, address, bytes, PROT_READ | PROT_WRITE, kFlags | MAP_FIXED_NOREPLACE, -1, 0);
    return exact > 0 ? exact : toWord(mapAside(-1, bytes, PROT_READ | PROT_WRITE));
}

bool isMapped(AddressRange range) {
    const AddressRange pages = range.wholePages();
    return kernel(SYS_msync, pages.begin, pages.bytes, MS_ASYNC) == 0;
}

bool forEachMapping(Call<const MappedRange&, std::string_view> visit) {
    const long maps = kernel(SYS_openat, AT_FDCWD, "/proc/self/maps", O_RDONLY | O_CLOEXEC);
    char buffer[2048];
    char line[640]; // "begin-end rwxs offset device inode path"
    std::size_t used = 0;
    bool wanted = true;
    while (wanted && maps >= 0) {
        const long size = kernel(SYS_read, maps, buffer, sizeof buffer);
        noteOwnRead();
        if (size <= 0) {
            break;
        }
        for (const char c : std::span(buffer, static_cast<std::size_t>(size))) {
            if (c != '\n') {
                line[used] = c;
                used += used + 1 < sizeof line ? 1 : 0;
                continue;
            }
            line[std::exchange(used, 0)] = '\0';
            char* rest = nullptr;
            const std::uint64_t begin = std::strtoull(line, &rest, 16);
            const std::uint64_t end = std::strtoull(rest + 1, &rest, 16);
            const char* path = std::strchr(rest, '/');
            const int protection = (rest[1] == 'r' ? PROT_READ : 0) | (rest[2] == 'w' ? PROT_WRITE : 0) |
                                   (rest[3] == 'x' ? PROT_EXEC : 0);
            wanted = wanted && visit({{begin, end - begin}, rest[2] == 'w', rest[4] == 's', protection},
                                     path != nullptr ? path : "") >= 0;
        }
    }
    kernel(SYS_close, maps);
    return maps >= 0;
}

MappedRange mappingOf(std::uint64_t address) {
    MappedRange found;
    forEachMapping([&](const MappedRange& mapping, std::string_view) {
        if (address - mapping.range.begin < mapping.range.bytes) {
            found = mapping;
        }
        return mapping.range.end() > address ? -1 : 0;
    });
    return found;
}

bool UntouchedPages::contains(std::uint64_t address) {
    const std::uint64_t page = machine::pageBytes();
    if (address - m_known.begin >= m_known.bytes) {
        m_known.begin = address / page * page;
        m_known.bytes = std::min(m_end - m_known.begin, sizeof m_resident * page);
        // A page in swap space is not resident either.
        if (kernel(SYS_mincore, m_known.begin, m_known.bytes, m_resident) != 0 || mayHaveSwappedPages()) {
            std::ranges::fill(m_resident, 1);
        }
    }
    return (m_resident[(address - m_known.begin) / page] & 1) == 0;
}

bool forEachTouchedRun(AddressRange range, Call<AddressRange> visit) {
    const AddressRange pages = range.wholePages();
    UntouchedPages untouched(pages);
    for (std::uint64_t next = pages.begin; next < pages.end(); next += machine::pageBytes()) {
        const std::uint64_t first = next;
        while (next < pages.end() && !untouched.contains(next)) {
            next += machine::pageBytes();
        }
        if (next > first && visit({first, next - first}) < 0) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::preload
