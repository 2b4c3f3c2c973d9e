#include "replay/seeker/mechanisms/probe/relocation.h"

#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/probe/window_regions.h"
#include "tracelib/format/control/running_tasks.h"

#include <algorithm>
#include <cstring>
#include <map>
#include <set>

namespace stopline::seek {

namespace {

using Region = process::ProcessMemory::Region;

class HeapView {
  public:
    explicit HeapView(const process::ProcessMemory& process) : memory(process), regions(process.regions()) {}

    /// 0 outside the heap.
    [[nodiscard]] Address regionEnd(Address pointer) const {
        if (regions.empty() || pointer < regions.front().begin || pointer >= regions.back().end) {
            return 0;
        }
        const Region& region = *std::ranges::upper_bound(regions, pointer, {}, &Region::end);
        return region.begin <= pointer && region.kind == Region::Kind::Heap ? region.end : 0;
    }

    /// The usable size of an allocated block of glibc's malloc; 0 if `pointer` is not the start of one.
    [[nodiscard]] std::uint64_t blockSize(Address pointer) const {
        constexpr std::uint64_t kPreviousInUse = 1;
        constexpr std::uint64_t kMapped = 2;
        const std::uint64_t header = pointer % 16 == 0 ? memory.word(pointer - 8) : 0;
        const std::uint64_t size = header & ~std::uint64_t{7};
        if (size < 32 || size % 16 != 0 || size - 16 > regionEnd(pointer) - pointer) {
            return 0;
        }
        if ((header & kMapped) != 0) {
            return (pointer - 16 + size) % 4096 == 0 ? size - 16 : 0;
        }
        return (memory.word(pointer + size - 8) & kPreviousInUse) != 0 ? size - 8 : 0;
    }

    const process::ProcessMemory& memory;
    std::vector<Region> regions;
};

class PointerWalk {
  public:
    PointerWalk(const process::ProcessMemory& from, const process::ProcessMemory& to, Address address,
                std::uint64_t equalBytes)
        : m_from(from), m_to(to), m_address(address), m_equalBytes(equalBytes) {}

    std::optional<Address> run(Address sp) {
        if (m_from.regionEnd(m_address) == 0) {
            return std::nullopt;
        }
        m_python ? addPythonFrames() : addRoots(sp);
        for (std::uint64_t scanned = 0;
             !m_pending.empty() && scanned < kMostScanned && m_seen.size() < kMostBlocks;) {
            const auto next = m_pending.extract(m_pending.begin());
            const Span span = next.mapped();
            const std::uint64_t size = std::min(span.size, kPiece);
            if (const auto found = scan({span.from, span.to, size}, next.key())) {
                return found;
            }
            if (size < span.size) { // large arrays seldom hold pointers, so their rest comes later
                m_pending.insert({next.key() + 1, {span.from + size, span.to + size, span.size - size}});
            }
            scanned += size;
        }
        if (m_otherContents) {
            return m_otherContents; // uninitialised memory can differ
        }
        if (m_python) { // tracing its lines moves blocks, so an address alone means little
            return m_equalBytes != 0 && sameContents(m_address, 256) ? std::optional(m_address)
                                                                     : std::nullopt;
        }
        if (m_nearest.from != 0 && m_nearest.from == m_nearest.to && m_to.regionEnd(m_address) != 0) {
            return m_address; // the block has not moved, and the program may have overwritten its header
        }
        // Other allocators have no such headers. Their blocks are recognised by their contents.
        for (const Address guess : {m_nearest.to + (m_address - m_nearest.from), m_address}) {
            if (m_equalBytes != 0 && sameContents(guess, m_equalBytes) &&
                (guess == m_address || sameContents(guess, 256))) {
                return guess;
            }
        }
        return std::nullopt;
    }

  private:
    static constexpr std::uint64_t kPiece = 64 << 10;
    static constexpr std::uint64_t kMostScanned = 128 << 20;
    static constexpr std::size_t kMostBlocks = 500'000;
    struct Span {
        Address from = 0;
        Address to = 0;
        std::uint64_t size = 0;
    };

    void addRoots(Address sp) {
        constexpr Address kLibraries = 0x7000'0000'0000;
        constexpr int kLibraryDepth = 8; // MPI keeps stale pointers to the program's buffers
        Address staticEnd = 0;
        for (const Region& region : m_from.regions) {
            if (region.kind == Region::Kind::Stack) {
                const Address begin = std::clamp(sp / 8 * 8, region.begin, region.end);
                m_pending.insert({0, {begin, begin, region.end - begin}});
            } else if (region.kind == Region::Kind::Static || region.begin == staticEnd) {
                // .bss can reach into the heap, where equal addresses mean nothing, so it comes later.
                const int depth = (region.begin < kLibraries ? 0 : kLibraryDepth) +
                                  (region.kind == Region::Kind::Static ? 0 : 4);
                m_pending.insert({depth, {region.begin, region.begin, region.end - region.begin}});
            }
            staticEnd = region.kind == Region::Kind::Static ? region.end : 0;
        }
    }

    void addPythonFrames() {
        const std::vector<PythonFrame> from = pythonFramesOf(m_from.memory);
        const std::vector<PythonFrame> to = pythonFramesOf(m_to.memory);
        for (std::size_t i = 0; i < std::min(from.size(), to.size()) && from[i].firstLine == to[i].firstLine;
             ++i) {
            m_pending.insert({0, {from[i].address, to[i].address, from[i].bytes}});
        }
    }

    /// The size of the blocks at a pair of pointers; 0 if they are not alike.
    [[nodiscard]] std::uint64_t sizeOf(const Span& pair, int depth) {
        // A large Python object can lie behind the collector's header, and behind the pointers to its
        // attributes.
        for (std::uint64_t before = 0; before <= (m_python ? 32U : 0U); before += 16) {
            if (const auto small =
                    m_python && before == 0 ? smallBlockAt(m_from.memory, pair.from) : std::nullopt) {
                if (small->before == 32) {
                    m_pending.insert({depth, {pair.from - 32, pair.to - 32, 16}});
                }
                return small == smallBlockAt(m_to.memory, pair.to) && small->before <= 32 ? small->after : 0;
            }
            const auto [smaller, larger] =
                std::minmax({m_from.blockSize(pair.from - before), m_to.blockSize(pair.to - before)});
            if (smaller > before) {
                return larger - smaller > (larger > kPiece ? 8192U : 64U) ? 0 : smaller - before;
            }
        }
        return 0;
    }

    [[nodiscard]] bool sameContents(Address there, std::uint64_t size) const {
        return m_from.memory.read(m_address, size) == m_to.memory.read(there, size);
    }

    std::optional<Address> scan(const Span& span, int depth) {
        const std::string here = m_from.memory.read(span.from, span.size);
        const std::string there = m_to.memory.read(span.to, here.size());
        for (std::size_t at = there.size() / 8 * 8; at > 0; at -= 8) { // outer frames first
            Span pair;
            std::memcpy(&pair.from, here.data() + at - 8, 8);
            std::memcpy(&pair.to, there.data() + at - 8, 8);
            if (m_from.regionEnd(pair.from) == 0 || m_to.regionEnd(pair.to) == 0 ||
                !m_seen.emplace(pair.from, pair.to).second) {
                continue;
            }
            if (pair.from <= m_address && pair.from > m_nearest.from) {
                m_nearest = pair;
            }
            pair.size = sizeOf(pair, depth + 1);
            if (pair.size == 0) {
                continue;
            }
            if (const Address found = pair.to + (m_address - pair.from); m_address - pair.from < pair.size) {
                if (sameContents(found, m_equalBytes)) {
                    return found;
                }
                m_otherContents = m_otherContents.value_or(found);
            }
            m_pending.insert({depth + 1, pair});
        }
        return std::nullopt;
    }

    HeapView m_from;
    HeapView m_to;
    Address m_address;
    std::uint64_t m_equalBytes;
    bool m_python = runsPython(m_from.memory);
    std::multimap<int, Span> m_pending; ///< by distance from the roots
    std::set<std::pair<Address, Address>> m_seen;
    Span m_nearest; ///< the highest pointer that is not above the address
    std::optional<Address> m_otherContents;
};

std::vector<trace::RunningTask> runningTasksOf(const process::ProcessMemory& memory) {
    constexpr std::size_t kMostTasks = 10'000; // the program can overwrite the links
    trace::RunningTasks table{};
    memory.read(trace::RunningTasks::kAddress, sizeof table)
        .copy(reinterpret_cast<char*>(&table), sizeof table);
    std::vector<trace::RunningTask> tasks;
    for (const trace::RunningTasks::Thread& thread : table.threads) {
        for (Address at = thread.innermost; at != 0 && tasks.size() < kMostTasks; at = tasks.back().outer) {
            trace::RunningTask& task = tasks.emplace_back();
            memory.read(at, sizeof task).copy(reinterpret_cast<char*>(&task), sizeof task);
        }
    }
    return tasks;
}

} // namespace

std::optional<Address> relocateInTask(const process::ProcessMemory& from, const process::ProcessMemory& to,
                                      Address address) {
    for (const trace::RunningTask& here : runningTasksOf(from)) {
        if (here.name == 0 || address - here.data >= here.bytes) {
            continue;
        }
        for (const trace::RunningTask& there : runningTasksOf(to)) {
            if (there.name == here.name) {
                return there.data + (address - here.data);
            }
        }
    }
    return std::nullopt;
}

std::optional<Address> relocate(const process::ProcessMemory& from, const process::ProcessMemory& to,
                                Address address, std::uint64_t equalBytes, Address sp) {
    if (const auto inWindow = relocateInWindow(from, to, address)) {
        return inWindow;
    }
    if (const auto inTask = relocateInTask(from, to, address)) {
        return inTask;
    }
    return PointerWalk(from, to, address, equalBytes).run(sp);
}

std::uint64_t usableSizeOf(const process::ProcessMemory& memory, Address pointer) {
    const HeapView heap(memory);
    return heap.regionEnd(pointer) != 0 ? heap.blockSize(pointer) : 0;
}

} // namespace stopline::seek
