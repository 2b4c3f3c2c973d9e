#include "tracelib/preload/base/growing_mapping.h"

#include "tracelib/preload/base/aside.h"
#include "tracelib/preload/base/kernel.h"

#include <algorithm>
#include <cerrno>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::preload {

namespace {

long mapShared(void* address, std::size_t bytes, int flags, int descriptor) {
    return kernel(SYS_mmap, address, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_NORESERVE | flags,
                  descriptor, 0);
}

} // namespace

void* mapGrowingFile(int descriptor, std::size_t mostBytes) {
    void* const wanted = asideAddress(mostBytes);
    const auto bytes =
        std::min(static_cast<std::size_t>(kernel(SYS_lseek, descriptor, 0, SEEK_END)), mostBytes);
    long address = mapShared(wanted, bytes, 0, descriptor);
    // valgrind and ThreadSanitizer choose the address, so the room has to be reserved.
    if (address >= 0 && address != toWord(wanted)) {
        kernel(SYS_munmap, address, bytes);
        address = mapShared(nullptr, mostBytes, 0, descriptor);
    }
    if (address < 0) {
        errno = static_cast<int>(-address);
    }
    return address < 0 ? MAP_FAILED : fromWord<void*>(address);
}

/// The kernel checks the limit before it replaces the old pages, and replaces them in one step.
int extendMapping(void* base, int descriptor, std::size_t bytes) {
    return static_cast<int>(-std::min(mapShared(base, bytes, MAP_FIXED, descriptor), 0L));
}

} // namespace stopline::preload
