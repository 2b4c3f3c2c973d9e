#include "tracelib/preload/features/loader/loader_events.h"

#include "tracelib/preload/rank/process/rank.h"

#include <cerrno>
#include <dlfcn.h>
#include <fcntl.h>
#include <link.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::preload {
namespace {

using machine::kBreakpointOpcode, machine::kReturnOpcode;

bool loaderMuted = false;
ElfW(Addr) loaderHook = 0; ///< The empty function that the loader calls for debuggers.

/// /proc/self/mem can write to read-only
/// code.
bool replaceLoaderOpcode(unsigned char from, unsigned char to) {
    if (loaderHook == 0 || *reinterpret_cast<const volatile unsigned char*>(loaderHook) != from) {
        return false;
    }
    const int savedErrno = errno;
    const long memory = syscall(SYS_openat, AT_FDCWD, "/proc/self/mem", O_WRONLY | O_CLOEXEC);
    const bool written = debuggerIsThere() && syscall(SYS_pwrite64, memory, &to, 1, loaderHook) == 1;
    syscall(SYS_close, memory);
    errno = savedErrno;
    return written;
}

} // namespace

void muteLoaderEvents() {
    if (const auto* loader = static_cast<const r_debug*>(dlsym(RTLD_DEFAULT, "_r_debug"))) {
        loaderHook = loader->r_brk;
    }
    loaderMuted = rank.header->gate.load(std::memory_order_relaxed) != 0 &&
                  replaceLoaderOpcode(kBreakpointOpcode, kReturnOpcode);
}

void unmuteLoaderEvents() {
    if (loaderMuted) {
        loaderMuted = false;
        replaceLoaderOpcode(kReturnOpcode,
                            kBreakpointOpcode); // gdb has done it if it stopped the rank meanwhile
        reinterpret_cast<void (*)()>(loaderHook)();
    }
}

} // namespace stopline::preload
