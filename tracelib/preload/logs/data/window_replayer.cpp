#include "tracelib/preload/logs/data/window_replayer.h"

#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <sys/mman.h>
#include <utility>

namespace stopline::preload {

using trace::WindowRegion;

namespace {

WindowRegion* regionOf(const Effect& effect) {
    const std::size_t slot = effect.base - trace::kRegionBases;
    const auto all = dataLog.windows.slots();
    return slot < all.size() && all[slot].window != 0 ? &all[slot] : nullptr;
}

} // namespace

void storeDifferences(std::byte* to, const std::byte* from, std::size_t size) {
    for (std::size_t done = 0; done < size;) {
        const auto address = static_cast<std::size_t>(toWord(to + done));
        if (const std::size_t chunk = std::min<std::size_t>(size - done, 256);
            address % 256 == 0 && std::memcmp(to + done, from + done, chunk) == 0) {
            done += chunk;
            continue;
        }
        const std::size_t end = std::min(size, done + 8 - address % 8);
        const std::size_t middle = std::clamp(end - std::min<std::size_t>(end, 4), done, end);
        const std::size_t first = std::memcmp(to + done, from + done, middle - done) != 0 ? done : middle;
        const std::size_t last = std::memcmp(to + middle, from + middle, end - middle) != 0 ? end : middle;
        std::memcpy(to + first, from + first, last - first);
        done = end;
    }
}

std::span<const std::byte> lateWindowChanges(std::span<const std::byte> records, std::uint64_t event,
                                             std::uint64_t key) {
    const trace::CallRecord* record = nullptr;
    while ((record = trace::validRecord(records)) != nullptr && record->event == event) {
        records = records.subspan(record->bytes);
    }
    const auto effects = record != nullptr ? trace::effectsOf(*record) : std::span<const std::byte>();
    std::span<const std::byte> late;
    trace::forEachEffect(effects, [&](const Effect& effect) {
        if (effect.kind == EffectKind::PollEnded && effect.value == key) {
            late = {effects.data(), reinterpret_cast<const std::byte*>(&effect)};
        }
    });
    return late;
}

/// The log has only the contents that are not zero.
void WindowReplayer::zero(const WindowRegion& region) {
    const std::uint64_t page = machine::pageBytes();
    const std::uint64_t head = std::min(region.bytes, -region.address % page);
    const std::uint64_t whole = (region.bytes - head) / page * page;
    auto* const first = reinterpret_cast<std::byte*>(region.address);
    std::memset(first, 0, head);
    kernel(SYS_madvise, first + head, whole, MADV_DONTNEED);
    std::memset(first + head + whole, 0, region.bytes - head - whole);
}

bool WindowReplayer::store(const Effect& effect, const std::byte* contents) {
    const WindowRegion* region = regionOf(effect);
    bool fits = region != nullptr;
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t size) {
        fits = fits && size <= region->bytes && static_cast<std::uint64_t>(offset) <= region->bytes - size;
        if (!fits) {
            return;
        }
        auto* const target = fromWord<std::byte*>(toWord(region->address) + offset);
        if (effect.kind == EffectKind::WindowWritten) {
            std::memcpy(target, contents, size);
        } else {
            storeDifferences(target, contents, size);
        }
        contents += size;
    });
    return fits;
}

bool WindowReplayer::apply(const LoggedCall& call, const Effect& effect) {
    const auto argument = [&call](std::uint64_t number) {
        return call.words[number % trace::kArgumentBases];
    };
    if (effect.kind == EffectKind::RegionAdded) {
        return effect.value == sizeof(WindowRegion) &&
               addRegion(*reinterpret_cast<const WindowRegion*>(&effect + 1), argument(effect.base));
    }
    if (effect.kind == EffectKind::WindowProperty) {
        *fromWord<const void**>(argument(effect.base)) = keepProperty(effect.value);
        return true;
    }
    WindowRegion* region = regionOf(effect);
    if (region != nullptr && effect.kind == EffectKind::WindowPointer) {
        *fromWord<Word*>(argument(effect.value)) = toWord(region->address) + effect.offset;
    } else if (region != nullptr) {
        removeRegion(*region);
    }
    return region != nullptr;
}

/// MPI's memory gets its live address if that is free.
bool WindowReplayer::addRegion(WindowRegion region, Word argument) {
    bool hasOwnPages = false;
    if (!region.ownedByMpi()) {
        region.address = static_cast<std::uint64_t>(argument);
    } else if (const WindowRegion* neighbor = dataLog.windows.firstIn(region.mapping)) {
        region.address += neighbor->address - neighbor->liveAddress;
    } else if (region.bytes > 0 && !libraryHeap.claim(region.address, region.bytes)) {
        hasOwnPages = region.mapping == 0;
        const AddressRange pages = hasOwnPages ? AddressRange{region.address, region.bytes}.wholePages()
                                               : AddressRange{region.mapping, region.mappingBytes};
        const auto placed = static_cast<std::uint64_t>(mapPagesNear(pages.begin, pages.bytes));
        if (placed == 0) {
            return false;
        }
        region.address += placed - pages.begin;
    }
    if (region.ownedByMpi() && region.bytes > 0) {
        zero(region);
    }
    const WindowRegion* added = dataLog.windows.add(region);
    if (added == nullptr || !m_hasOwnPages.reserve(dataLog.windows.slotOf(*added) + 1)) {
        return false;
    }
    m_hasOwnPages[dataLog.windows.slotOf(*added)] = hasOwnPages;
    return true;
}

void WindowReplayer::removeRegion(WindowRegion& region) {
    const WindowRegion removed = region;
    const std::uint32_t slot = dataLog.windows.slotOf(region);
    dataLog.windows.remove(region);
    if (slot < m_hasOwnPages.capacity() && std::exchange(m_hasOwnPages[slot], false)) {
        const AddressRange pages = AddressRange{removed.address, removed.bytes}.wholePages();
        kernel(SYS_munmap, pages.begin, pages.bytes);
    } else if (removed.mapping != 0 && dataLog.windows.firstIn(removed.mapping) == nullptr) {
        kernel(SYS_munmap, removed.mapping + removed.address - removed.liveAddress, removed.mappingBytes);
    }
}

/// The program may hold the pointers to the properties of several windows.
const std::uint64_t* WindowReplayer::keepProperty(std::uint64_t value) {
    std::uint64_t* const last = m_properties + std::min(m_nextProperty, std::size(m_properties));
    const std::uint64_t* kept = std::find(m_properties, last, value);
    return kept != last ? kept : &(m_properties[m_nextProperty++ % std::size(m_properties)] = value);
}

} // namespace stopline::preload
