#include "replay/seeker/questions/process_state/unstable_memory.h"

#include "gdbmi/debuginfo/data_layout.h"
#include "replay/seeker/mechanisms/probe/window_regions.h"
#include "tracelib/format/control/open_calls.h"
#include "tracelib/format/control/used_locks.h"

#include <algorithm>
#include <cstring>

namespace stopline::verify {

namespace {

/// 0 if the preloaded library is too old to have it.
Address variableOfLibrary(const ProcessView& process, std::string_view name) {
    for (const LoadedFile& file : process.files.all()) {
        if (!fileNameOf(file.path).starts_with("libstopline-mpi-")) {
            continue;
        }
        const auto variables = debuginfo::variablesOf(debuginfo::ElfFile(file.path));
        if (const auto found = std::ranges::find(variables, name, &debuginfo::DataLayout::Part::name);
            found != variables.end()) {
            return file.extent.begin + found->begin;
        }
    }
    return 0;
}

} // namespace

UnstableMemory::UnstableMemory(ProcessView& live, const trace::TransferTables& tables,
                               std::uint64_t firstSegment)
    : m_live(live) {
    addTransfers(tables);
    for (const trace::WindowRegion& region : seek::windowRegionsOf(live.space.memory())) {
        if (region.window != 0) {
            add({region.address, region.address + region.bytes});
        }
    }
    trace::AttachedBuffer attached;
    live.space.read(tables.attached, sizeof attached)
        .copy(reinterpret_cast<char*>(&attached), sizeof attached);
    if (attached.lastCall >= firstSegment) {
        add({attached.address, attached.address + attached.bytes});
    }
}

void UnstableMemory::addTransfers(const trace::TransferTables& tables) {
    constexpr std::uint64_t kMostEffectBytes = 64 << 20;
    AddressSpace& space = m_live.space;
    const auto elementsOf = [&space](Address pool) {
        return space.word(pool) != 0 ? space.word(pool) : pool + trace::TransferTables::kPoolHeaderBytes;
    };
    for (std::uint64_t number = space.memory().word(tables.count, 4); number > 0; --number) {
        const Address entry = elementsOf(tables.entries) + number * tables.entryBytes;
        const std::uint64_t size = space.word(entry + tables.effectBytesOffset);
        if ((space.word(entry + tables.activeOffset) & 1) == 0 || size > kMostEffectBytes) {
            continue;
        }
        std::vector<std::uint64_t> words(size / 8);
        space.read(elementsOf(entry + tables.effectsOffset), size)
            .copy(reinterpret_cast<char*>(words.data()), words.size() * 8);
        trace::forEachEffect(std::as_bytes(std::span(words)), [&](const trace::Effect& effect) {
            if (effect.kind == trace::EffectKind::Received || effect.kind == trace::EffectKind::Produced) {
                const Address base = space.word(elementsOf(tables.bases) + effect.base * sizeof base);
                trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t bytes) {
                    add({base + Address(offset), base + Address(offset) + bytes});
                });
            }
        });
    }
}

void UnstableMemory::addOutputs(const trace::CallFacts& call, ProcessView& replayed,
                                const std::vector<Root>& roots) {
    constexpr std::uint64_t kStatusBytes = 24;
    const std::string_view name(call.name, ::strnlen(call.name, sizeof call.name));
    const bool moves = call.movement != trace::Movement::None || name.starts_with("MPI_File_read");
    const bool hasLists = name.ends_with("all") || name.ends_with("some") || name.ends_with("any");
    const bool completesMany = hasLists && (name.starts_with("MPI_Wait") || name.starts_with("MPI_Test"));
    for (std::size_t i = 0; i < std::size(call.words); ++i) {
        const Address pointer = call.words[i];
        const bool isBuffer = moves && (i == call.receive.argument || call.movement == trace::Movement::None);
        if (replayed.space.mappingAt(pointer) == nullptr || (moves && !isBuffer && i == call.send.argument)) {
            continue;
        }
        std::uint64_t bytes = kStatusBytes * (completesMany ? std::uint32_t(call.words[0]) : 1);
        Address end =
            replayed.space.blockAt(pointer).value_or(Range{0, replayed.space.mappingAt(pointer)->end}).end;
        for (const Root& root : roots) {
            if (root.kind != Root::Kind::Frame && pointer - root.replayed < root.size) {
                end = std::min(end, root.replayed + root.size);
            }
        }
        if (isBuffer) {
            const bool oneCount =
                call.receive.counts == 0 && call.receive.bytes != 0 &&
                (call.movement <= trace::Movement::Broadcast || call.movement == trace::Movement::Reduce);
            bytes = oneCount ? call.receive.bytes : end - pointer;
        }
        add({pointer, std::min(end, pointer + bytes)});
    }
}

void UnstableMemory::addOpenCalls(ProcessView& replayed, const std::vector<Root>& roots) {
    const Address table =
        replayed.threads.size() > 1 ? variableOfLibrary(replayed, trace::kOpenCallsSymbol) : 0;
    for (std::size_t slot = 0; table != 0 && slot < trace::kThreadSlots; ++slot) {
        if (const Address facts = replayed.space.word(table + slot * sizeof(Address))) {
            trace::CallFacts call{};
            replayed.space.read(facts, sizeof call).copy(reinterpret_cast<char*>(&call), sizeof call);
            addOutputs(call, replayed, roots);
        }
    }
}

RangeSet usedLocksOf(ProcessView& replayed) {
    using trace::UsedLocks;
    RangeSet locks;
    const Address table = variableOfLibrary(replayed, trace::kUsedLocksSymbol);
    for (std::size_t i = 0; table != 0 && i < UsedLocks::kEntries; ++i) {
        const std::uint64_t entry = replayed.space.word(table + i * sizeof entry);
        const Address address = entry % (Address{1} << UsedLocks::kSizeShift);
        locks.add({address, address + (entry >> UsedLocks::kSizeShift)});
    }
    return locks;
}

void RangeSet::add(Range range) {
    m_merged = false;
    if (!m_ranges.empty() && m_ranges.back().end == range.begin) {
        m_ranges.back().end = range.end;
    } else {
        m_ranges.push_back(range);
    }
}

bool RangeSet::holds(Address address) {
    if (!std::exchange(m_merged, true)) {
        std::ranges::sort(m_ranges, {}, &Range::begin);
        for (std::size_t i = 1; i < m_ranges.size(); ++i) {
            m_ranges[i].end = std::max(m_ranges[i].end, m_ranges[i - 1].end);
        }
    }
    const auto later = std::ranges::upper_bound(m_ranges, address, {}, &Range::begin);
    return later != m_ranges.begin() && address < std::prev(later)->end;
}

} // namespace stopline::verify
