#include "tracelib/preload/checks/memory.h"

#include "tracelib/preload/inputs/values_impl.h"
#include "tracelib/preload/rank.h"

#include <fcntl.h>
#include <link.h>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unwind.h>

namespace stopline::preload {

namespace {

struct ModuleSearch {
    std::uint64_t address = 0;
    const char* path = nullptr;
    std::uint64_t base = 0;
};

int findModule(dl_phdr_info* module, std::size_t, void* data) {
    auto& search = *static_cast<ModuleSearch*>(data);
    for (const ElfW(Phdr) & segment : std::span(module->dlpi_phdr, module->dlpi_phnum)) {
        if (segment.p_type == PT_LOAD &&
            search.address - module->dlpi_addr - segment.p_vaddr < segment.p_memsz) {
            search.path = module->dlpi_name;
            search.base = module->dlpi_addr;
            return 1;
        }
    }
    return 0;
}

/// Stops at the caller of the frame that holds the buffer. A context's CFA is its frame's stack pointer.
_Unwind_Reason_Code findFrame(_Unwind_Context* context, void* data) {
    auto& place = *static_cast<trace::BufferPlace*>(data);
    if (_Unwind_GetCFA(context) > place.address) {
        place.frameAddress = _Unwind_GetCFA(context);
        return _URC_END_OF_STACK;
    }
    place.code = _Unwind_GetIP(context) - 1;
    place.stackPointer = _Unwind_GetCFA(context);
#ifdef __x86_64__
    constexpr int kRbp = 6;
    place.framePointer = _Unwind_GetGR(context, kRbp);
#endif
    // After a buffer overflow the return address may be anything, and the unwinder would read from it.
    ModuleSearch search{place.code};
    return dl_iterate_phdr(findModule, &search) != 0 ? _URC_NO_REASON : _URC_END_OF_STACK;
}

} // namespace

ProcessMemory::ProcessMemory(const RuntimeWatch* watch)
    : m_watch(watch), m_stackTop(Word(getauxval(AT_RANDOM))) {
    constexpr rlim_t kMostStackBytes = rlim_t{1} << 36;
    rlimit limit{};
    getrlimit(RLIMIT_STACK, &limit);
    m_stackBytes = Word(std::min(limit.rlim_cur, kMostStackBytes));
}

HeapBlock ProcessMemory::blockAt(Word address, bool watch) const {
    return m_watch != nullptr ? m_watch->findBlock(address, watch) : HeapBlock{};
}

bool ProcessMemory::onMainStack(Word address) const {
    const Word here = toWord(__builtin_frame_address(0));
    return m_stackTop - here < m_stackBytes && here <= address && address < m_stackTop;
}

bool ProcessMemory::readable(const Region& region) const {
    if (region.end() <= (onMainStack(region.begin) ? m_stackTop : blockAt(region.begin).end)) {
        return true;
    }
    char ends[2];
    const iovec to{ends, sizeof ends};
    const iovec from[] = {{fromWord<void*>(region.begin), 1}, {fromWord<void*>(region.end() - 1), 1}};
    return kernel(SYS_process_vm_readv, rank.pid, &to, 1, &from, 2, 0) == sizeof ends;
}

void ProcessMemory::reportPlace(CheckRecord& record) const {
    trace::BufferPlace& place = record.buffer;
    const bool onStack = onMainStack(Word(place.address));
    if (onStack) {
        _Unwind_Backtrace(findFrame, &place);
    }
    std::uint64_t& anchor = onStack ? place.code : place.address;
    ModuleSearch module{anchor};
    if ((onStack && place.frameAddress == 0) || dl_iterate_phdr(findModule, &module) == 0) {
        return;
    }
    anchor -= module.base;
    char program[512] = {};
    if (module.path[0] == '\0') {
        kernel(SYS_readlinkat, AT_FDCWD, "/proc/self/exe", &program, sizeof program - 1);
        module.path = program;
    }
    struct stat status {};
    if (kernel(SYS_newfstatat, AT_FDCWD, module.path, &status, 0) == 0) {
        place.modified = std::uint64_t(status.st_mtim.tv_sec * 1'000'000'000 + status.st_mtim.tv_nsec);
        record.text = module.path;
        Reporter::write(record);
        record.text = {};
    }
}

std::uint64_t programCaller(const void* caller) {
    const auto step = [](_Unwind_Context* context, void* data) {
        auto& address = *static_cast<const void**>(data);
        address = reinterpret_cast<const void*>(_Unwind_GetIP(context));
        return isProgramCode(address) ? _URC_END_OF_STACK : _URC_NO_REASON;
    };
    if (!isProgramCode(caller)) {
        _Unwind_Backtrace(step, static_cast<void*>(&caller));
    }
    return std::uint64_t(toWord(caller));
}

} // namespace stopline::preload
