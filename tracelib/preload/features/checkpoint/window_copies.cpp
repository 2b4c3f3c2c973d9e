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

/// Visits the existing pages of its windows. The rest of a mapping belongs to MPI or to other ranks.
bool forEachWindowRun(AddressRange mapping, Call<AddressRange> visit) {
    return std::ranges::all_of(dataLog.windows.slots(), [&](const WindowRegion& region) {
        const AddressRange pages = AddressRange{region.address, region.bytes}.wholePages();
        return region.mapping != mapping.begin ||
               forEachTouchedRun({pages.begin, std::min(pages.end(), mapping.end()) - pages.begin}, visit);
    });
}

} // namespace

std::uint64_t WindowCopies::bytes() {
    std::uint64_t bytes = 0;
    forEachWindowMapping([&](AddressRange mapping, std::uint64_t) {
        forEachWindowRun(mapping, [&](AddressRange run) {
            bytes += run.bytes;
            return 0;
        });
    });
    return bytes;
}

std::uint64_t WindowCopies::reservedBytes() {
    return forEachWindowMapping([](AddressRange, std::uint64_t) {});
}

bool WindowCopies::make(LentPages* lent) {
    m_areaBytes = reservedBytes();
    if (m_areaBytes == 0) {
        return true;
    }
    m_area = reinterpret_cast<std::uint64_t>(mapAside(-1, m_areaBytes, PROT_READ | PROT_WRITE));
    bool done = m_area != 0;
    forEachWindowMapping([&](AddressRange mapping, std::uint64_t offset) {
        const auto take = [&](AddressRange run) {
            if (lent != nullptr) {
                return lent->add(run, mapping.begin) ? 0 : -1;
            }
            std::memcpy(reinterpret_cast<void*>(m_area + offset + (run.begin - mapping.begin)),
                        reinterpret_cast<const void*>(run.begin), run.bytes);
            return 0;
        };
        done = done && forEachWindowRun(mapping, take);
    });
    return done;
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
