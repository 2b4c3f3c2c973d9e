#include "replay/seeker/questions/growth/array_places.h"

#include "replay/seeker/mechanisms/flow/arithmetic.h"
#include "replay/seeker/questions/process_state/memory_names.h"
#include "replay/seeker/questions/process_state/roots.h"

#include <algorithm>
#include <cmath>
#include <elfutils/libdwfl.h>
#include <iterator>

namespace stopline::growth {

using verify::Range;

namespace {

Range symbolAround(seek::ProgramImage& image, seek::Address address) {
    for (Dwfl_Module* module : image.ownModules()) {
        GElf_Off offset = 0;
        GElf_Sym symbol{};
        if (dwfl_module_addrinfo(module, address, &offset, &symbol, nullptr, nullptr, nullptr) != nullptr &&
            offset < symbol.st_size) {
            return {address - offset, address - offset + symbol.st_size};
        }
    }
    return {};
}

/// The largest variable, since a dummy argument can be a part of one.
Range localAround(const std::vector<verify::Root>& roots, seek::Address address) {
    Range found;
    for (const verify::Root& root : roots) {
        if (root.kind == verify::Root::Kind::Variable && address - root.live < root.size &&
            root.size > found.size()) {
            found = {root.live, root.live + root.size};
        }
    }
    return found;
}

Array arrayOfBlock(Range block, bool isSingle, const std::vector<Range>& heap) {
    constexpr std::size_t kMostSiblings = 48;
    Array array{0, block.size(), isSingle};
    const std::vector<Range> alike = placesOf(array, heap);
    const auto own = std::ranges::find(alike, block);
    if (own == alike.end()) { // the program has mapped it
        array.begin = block.begin;
    } else if (alike.size() > kMostSiblings) {
        array.rows = alike.size();
    } else {
        array.ordinal = std::uint64_t(own - alike.begin());
    }
    return array;
}

} // namespace

std::vector<Range> placesOf(const Array& array, const std::vector<Range>& heap) {
    if (array.begin != 0) {
        return {{array.begin, array.begin + array.bytes}};
    }
    // malloc adds a small remainder to a block, or rounds a mapped one up to pages.
    constexpr std::uint64_t kLeastMapped = 128 << 10;
    const std::uint64_t slack =
        array.bytes >= kLeastMapped ? 4096 : std::min<std::uint64_t>(48, array.bytes / 16);
    std::vector<Range> places;
    std::ranges::copy_if(heap, std::back_inserter(places), [&](const Range& one) {
        return one.size() + slack >= array.bytes && one.size() <= array.bytes + slack;
    });
    return places;
}

std::vector<Array> arraysAround(const seek::HistorySearch& search, const seek::Mark& moment,
                                const std::vector<seek::Cell>& cells) {
    constexpr std::uint64_t kLeastElements = 12;
    const auto probe = search.replays().reach(moment);
    verify::ProcessView process(probe->tracee().pid(), {probe->registers().inDwarfOrder()});
    const std::vector<Range> heap = process.space.blocks();
    std::vector<verify::Root> roots;
    std::vector<Array> arrays;
    for (const seek::Cell& cell : cells) {
        const bool isSingle = cell.bytes.size() == sizeof(float);
        Array array;
        if (search.image().isFixed(probe->memory(), cell.address)) {
            const bool isStatic = search.image().files().isInSegment(cell.address);
            if (!isStatic && roots.empty()) {
                roots = verify::findRoots(process, search.image().files());
            }
            const Range place =
                isStatic ? symbolAround(search.image(), cell.address) : localAround(roots, cell.address);
            array = {place.begin, place.size(), isSingle};
        } else if (const auto block = process.space.blockAt(cell.address)) {
            array = arrayOfBlock(*block, isSingle, heap);
        }
        if (array.bytes >= kLeastElements * cell.bytes.size()) {
            arrays.push_back(array);
        }
    }
    return arrays;
}

Element elementOf(const seek::HistorySearch& search, const Array& array, const Sample& sample) {
    constexpr double kTolerance = 1e-3; // threads can add in another order
    const seek::Mark moment = seek::Mark::endOf(sample.call - 1);
    const auto probe = search.replays().reach(moment);
    const int pid = probe->tracee().pid();
    std::vector<Range> places = placesOf(array, verify::AddressSpace(pid).blocks());
    if (array.ordinal < places.size()) {
        std::swap(places.front(), places[array.ordinal]);
    }
    const auto cellIn = [&](const Range& place) {
        const seek::Address address = place.begin + sample.offset;
        return seek::Cell{address,
                          probe->memory().read(address, array.isSingle ? sizeof(float) : sizeof(double))};
    };
    const auto distance = [&](const Range& place) {
        return std::fmin(std::abs(flow::realOf(cellIn(place).bytes) - sample.value), HUGE_VAL);
    };
    const auto best = std::ranges::min_element(places, {}, distance);
    if (best == places.end() || distance(*best) > kTolerance * sample.change) {
        throw seek::SearchError("has other values in each replay");
    }
    const seek::Cell cell = cellIn(*best);
    const verify::MemoryName name =
        verify::nameMemory(pid, probe->registers().inDwarfOrder(), cell.address,
                           array.begin == 0 ? *best : Range(), probe->inquiry().tick);
    return {{moment, cell}, name.element, name.function};
}

} // namespace stopline::growth
