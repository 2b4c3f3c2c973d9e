#include "tracelib/preload/datalog/pages.h"

#include <algorithm>
#include <cstdlib>
#include <fcntl.h>
#include <span>
#include <sys/mman.h>
#include <sys/sysinfo.h>

namespace stopline::preload {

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

AddressRange sharedMappingOf(std::uint64_t address) {
    const long maps = kernel(SYS_openat, AT_FDCWD, "/proc/self/maps", O_RDONLY | O_CLOEXEC);
    AddressRange found;
    char buffer[4096];
    char line[48] = {}; // "begin-end rwxs"
    std::size_t used = 0;
    std::uint64_t end = 0;
    for (long size = 0; end <= address && (size = kernel(SYS_read, maps, buffer, sizeof buffer)) > 0;) {
        for (const char c : std::span(buffer, static_cast<std::size_t>(size))) {
            if (c != '\n') {
                line[used] = c;
                used += used + 2 < sizeof line ? 1 : 0;
                continue;
            }
            used = 0;
            char* rest = nullptr;
            const std::uint64_t begin = std::strtoull(line, &rest, 16);
            end = std::strtoull(rest + 1, &rest, 16);
            if (begin <= address && address < end && rest[4] == 's') {
                found = {begin, end - begin};
            }
        }
    }
    kernel(SYS_close, maps);
    return found;
}

bool UntouchedPages::contains(std::uint64_t address) {
    constexpr std::uint64_t kPage = AddressRange::kPage;
    if (address - m_known.begin >= m_known.bytes) {
        m_known.begin = address / kPage * kPage;
        m_known.bytes = std::min(m_end - m_known.begin, sizeof m_resident * kPage);
        struct sysinfo host {};
        // A page in swap space is not resident either.
        if (kernel(SYS_mincore, m_known.begin, m_known.bytes, m_resident) != 0 ||
            kernel(SYS_sysinfo, &host) != 0 || host.freeswap != host.totalswap) {
            std::ranges::fill(m_resident, 1);
        }
    }
    return (m_resident[(address - m_known.begin) / kPage] & 1) == 0;
}

} // namespace stopline::preload
