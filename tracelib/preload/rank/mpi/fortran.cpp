// Behind the Fortran entry points: whose call a C entry point sees.
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/rank/mpi/fortran.h"

#include <atomic>

namespace stopline::preload {

namespace {

/// The code of a library that holds Fortran entry points of MPI.
struct CodeRange {
    std::uintptr_t begin;
    std::uintptr_t end;
};
constexpr int kMaxRanges = 4;
CodeRange ranges[kMaxRanges];
std::atomic<int> rangeCount;

bool isFortranLayer(std::uintptr_t address) {
    const int count = rangeCount.load(std::memory_order_acquire);
    for (int i = 0; i < count; ++i) {
        if (address >= ranges[i].begin && address < ranges[i].end) {
            return true;
        }
    }
    return false;
}

} // namespace

void noteFortranLayer(const void* function) {
    const LoadedModule module = moduleAt(toWord(function));
    const auto* code = module.segmentAt(toWord(function));
    const int count = rangeCount.load(std::memory_order_acquire);
    if (code != nullptr && !isFortranLayerCode(function) && count < kMaxRanges) {
        ranges[count] = {module.base + code->p_vaddr, module.base + code->p_vaddr + code->p_memsz};
        rangeCount.store(count + 1, std::memory_order_release);
    }
}

bool isFortranLayerCode(const void* address) {
    return isFortranLayer(reinterpret_cast<std::uintptr_t>(address));
}

CodeAddress callSiteOfFortran(std::uintptr_t address) {
    const std::uint64_t noted = thread.fortranCaller;
    // A note is only good for the call that the Fortran layer makes for it: some calls never come through to
    // C.
    thread.fortranCaller = 0;
    if (!isFortranLayer(address)) {
        return CodeAddress{address};
    }
    return CodeAddress{isFortranLayer(noted) ? thread.fortranCallerBefore : noted};
}

} // namespace stopline::preload
