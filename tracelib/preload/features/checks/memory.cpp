#include "tracelib/preload/features/checks/memory.h"

#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/readable_memory.h"

#include <sys/auxv.h>
#include <sys/resource.h>

namespace stopline::preload {

ProcessMemory::ProcessMemory(const RuntimeWatch* watch)
    : m_watch(watch), m_stackTop(Word(getauxval(AT_RANDOM))) {
    constexpr rlim_t kMostStackBytes = rlim_t{1} << 36;
    rlimit limit{};
    getrlimit(RLIMIT_STACK, &limit);
    m_stackBytes = Word(std::min(limit.rlim_cur, kMostStackBytes));
    const LoadedModule program = moduleAt(Word(getauxval(AT_ENTRY)));
    for (const ElfW(Phdr) & segment : program.segments) {
        if (segment.p_type == PT_LOAD && (segment.p_flags & PF_W) != 0) {
            m_staticBegin = program.base + Word(segment.p_vaddr);
            m_staticEnd = m_staticBegin + Word(segment.p_memsz);
        }
    }
}

HeapBlock ProcessMemory::blockAt(Word address, bool watch) const {
    return m_watch != nullptr && !isStatic(address) ? m_watch->findBlock(address, watch) : HeapBlock{};
}

bool ProcessMemory::onMainStack(Word address) const {
    const Word here = toWord(__builtin_frame_address(0));
    return m_stackTop - here < m_stackBytes && here <= address && address < m_stackTop;
}

bool ProcessMemory::isOneObject(Word begin, Word end) const {
    if (isStatic(begin)) {
        return end <= m_staticEnd;
    }
    return end <= (onMainStack(begin) ? m_stackTop : blockAt(begin).end);
}

bool ProcessMemory::readable(const Region& region) const {
    // Only a live object is known not to have been released.
    const auto bytes = std::uint64_t(region.end() - region.begin);
    const bool readable = isOneObject(region.begin, region.end())
                              ? rank.readable.has(region.begin, bytes)
                              : ReadableMemory::hasNow(region.begin, bytes);
    if (!readable) {
        rank.gpu.examineBuffer(region.begin);
    }
    return readable;
}

} // namespace stopline::preload
