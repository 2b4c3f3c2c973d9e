#include "tracelib/preload/features/checkpoint/window_copies.h"

#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <cstring>
#include <sys/mman.h>

namespace stopline::preload {

using trace::WindowRegion;

namespace {

/// Calls `visit(mapping, its offset in the area)`, and returns the size of the area.
template <typename Visit>
std::uint64_t forEachWindowMapping(Visit visit) {
    std::uint64_t offset = 0;
    for (const WindowRegion& region : dataLog.windows.slots()) {
        if (region.mapping != 0 && dataLog.windows.firstIn(region.mapping) == &region) {
            const AddressRange mapping = AddressRange{region.mapping, region.mappingBytes}.wholePages();
            visit(mapping, offset);
            offset += mapping.bytes;
        }
    }
    return offset;
}

/// The rest of a mapping belongs to MPI or to other ranks.
template <typename Visit>
void forEachWindowPage(AddressRange mapping, Visit visit) {
    UntouchedPages untouched(mapping);
    for (const WindowRegion& region : dataLog.windows.slots()) {
        const AddressRange pages = AddressRange{region.address, region.bytes}.wholePages();
        const std::uint64_t end = region.mapping == mapping.begin ? std::min(pages.end(), mapping.end()) : 0;
        for (std::uint64_t page = pages.begin; page < end; page += machine::pageBytes()) {
            if (!untouched.contains(page)) {
                visit(page);
            }
        }
    }
}

} // namespace

std::uint64_t WindowCopies::bytes() {
    std::uint64_t pages = 0;
    forEachWindowMapping([&](AddressRange mapping, std::uint64_t) {
        forEachWindowPage(mapping, [&](std::uint64_t) { ++pages; });
    });
    return pages * machine::pageBytes();
}

bool WindowCopies::make() {
    m_areaBytes = forEachWindowMapping([](AddressRange, std::uint64_t) {});
    if (m_areaBytes == 0) {
        return true;
    }
    m_area = reinterpret_cast<std::uint64_t>(mapAside(-1, m_areaBytes, PROT_READ | PROT_WRITE));
    if (m_area == 0) {
        return false;
    }
    forEachWindowMapping([&](AddressRange mapping, std::uint64_t offset) {
        forEachWindowPage(mapping, [&](std::uint64_t page) {
            std::memcpy(reinterpret_cast<void*>(m_area + offset + (page - mapping.begin)),
                        reinterpret_cast<const void*>(page), machine::pageBytes());
        });
    });
    return true;
}

bool WindowCopies::install() {
    bool done = true;
    if (m_area != 0) {
        forEachWindowMapping([&](AddressRange mapping, std::uint64_t offset) {
            done = done && kernel(SYS_mremap, m_area + offset, mapping.bytes, mapping.bytes,
                                  MREMAP_MAYMOVE | MREMAP_FIXED, mapping.begin) > 0;
        });
    }
    m_area = 0;
    return done;
}

void WindowCopies::discard() {
    if (m_area != 0) {
        kernel(SYS_munmap, m_area, m_areaBytes);
    }
    m_area = 0;
}

} // namespace stopline::preload
