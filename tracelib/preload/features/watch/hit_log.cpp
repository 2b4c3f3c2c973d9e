#include "tracelib/preload/features/watch/hit_log.h"
#include "tracelib/preload/base/mpi_names.h"

#include <cstring>
#include <fcntl.h>
#include <unwind.h>

namespace stopline::preload {

namespace {

struct Segment {
    const char* path = nullptr;
    AddressRange range{};
    std::uint64_t fileOffset = 0;
};

Segment segmentOf(Word address) {
    const LoadedModule module = moduleAt(address);
    const auto* one = module.segmentAt(address);
    return one != nullptr ? Segment{module.path, {module.base + one->p_vaddr, one->p_memsz}, one->p_offset}
                          : Segment{};
}

bool contains(AddressRange range, Word address) {
    return std::uint64_t(address) - range.begin < range.bytes;
}

} // namespace

void HitLog::open(const trace::WatchTables& tables) {
    constexpr std::uint64_t kMemmoveBytes = 1536; // no variant in glibc is shorter
    m_tables = tables;
    m_libc = segmentOf(toWord(nextDefinition("gnu_get_libc_version"))).range;
    m_memmove = {std::uint64_t(toWord(nextDefinition("memmove"))), kMemmoveBytes};
    // The loader has no name for the program, which is module 0.
    kernel(SYS_readlinkat, AT_FDCWD, "/proc/self/exe", &tables.header->modules[0],
           sizeof tables.header->modules[0] - 1);
    tables.header->moduleCount = 1;
}

Word HitLog::firstByte(const FaultedAccess& access, const trace::Region& region) const {
    constexpr Word kWidest = 64;
    const std::int64_t next = region.firstAfter(access.address);
    if (next >= region.count || region.block(next) >= access.address + kWidest) {
        return 0;
    }
    machine::AccessWidth width = machine::accessWidth(fromWord<const std::uint8_t*>(access.code));
    // String functions read beyond their strings, and vectorised loops read the gaps between their elements.
    const bool mayDiscard =
        (width.vector && contains(m_libc, access.code) && !contains(m_memmove, access.code)) ||
        (region.count > 1 && width.bytes > region.bytes);
    if (!access.store && mayDiscard) {
        return 0;
    }
    if (access.address % toWord(machine::pageBytes()) == 0) {
        width.bytes = 1; // the access may have begun in the page before
    }
    return region.block(next) < access.address + width.bytes ? std::max(region.block(next), access.address)
                                                             : 0;
}

void HitLog::addFrame(trace::WatchHit& hit, Word returnAddress) {
    trace::WatchHeader& header = *m_tables.header;
    const Segment segment = segmentOf(returnAddress - 1);
    if (segment.path == nullptr) {
        return;
    }
    std::uint32_t module = segment.path[0] == '\0' ? 0 : 1;
    while (module != 0 && module < header.moduleCount &&
           std::strcmp(header.modules[module], segment.path) != 0) {
        ++module;
    }
    if (module == trace::WatchHeader::kMostModules) {
        return;
    }
    if (module == header.moduleCount) {
        std::strncpy(header.modules[header.moduleCount++], segment.path, sizeof header.modules[0] - 1);
    }
    hit.frames[hit.frameCount++] = {module,
                                    std::uint64_t(returnAddress) - segment.range.begin + segment.fileOffset};
}

void HitLog::add(const FaultedAccess& access, const trace::Watch& watch, Word byte) {
    trace::WatchHeader& header = *m_tables.header;
    struct Walk {
        HitLog* log;
        Word code;
        trace::WatchHit hit{};
        bool inProgram = false;
    } walk{this, access.code};
    addFrame(walk.hit, access.code + 1);
    const auto step = [](_Unwind_Context* context, void* data) {
        auto& state = *static_cast<Walk*>(data);
        const auto address = Word(_Unwind_GetIP(context));
        if (state.inProgram) {
            state.log->addFrame(state.hit, address);
        }
        state.inProgram = state.inProgram || address == state.code;
        return state.hit.frameCount < std::size(state.hit.frames) ? _URC_NO_REASON : _URC_END_OF_STACK;
    };
    _Unwind_Backtrace(step, &walk);

    trace::WatchHit& hit = walk.hit;
    for (trace::WatchHit& known : std::span(header.hits, header.hitCount)) {
        if (m_tables.watches[known.watch].group == watch.group &&
            std::ranges::equal(known.frames, hit.frames)) {
            ++known.count;
            return;
        }
    }
    if (header.hitCount < trace::WatchHeader::kMostHits) {
        hit.watch = std::uint32_t(&watch - m_tables.watches.data());
        hit.count = 1;
        hit.store = access.store;
        hit.event = header.event;
        hit.offset = byte - m_tables.anchors[watch.anchor].address;
        header.hits[header.hitCount] = hit;
        ++header.hitCount;
    }
}

} // namespace stopline::preload
