#include "tracelib/preload/loader_events.h"

#include "tracelib/preload/rank.h"

#include <cerrno>
#include <fcntl.h>
#include <link.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::preload {
namespace {

constexpr unsigned char kBreakpointOpcode = 0xcc;
constexpr unsigned char kReturnOpcode = 0xc3;

bool loaderMuted = false;

/// r_brk is an empty function that the loader calls for debuggers. /proc/self/mem can write to read-only
/// code.
bool replaceLoaderOpcode(unsigned char from, unsigned char to) {
    if (_r_debug.r_brk == 0 || *reinterpret_cast<const volatile unsigned char*>(_r_debug.r_brk) != from) {
        return false;
    }
    const int savedErrno = errno;
    const long memory = syscall(SYS_openat, AT_FDCWD, "/proc/self/mem", O_WRONLY | O_CLOEXEC);
    const bool written = debuggerIsThere() && syscall(SYS_pwrite64, memory, &to, 1, _r_debug.r_brk) == 1;
    syscall(SYS_close, memory);
    errno = savedErrno;
    return written;
}

} // namespace

void muteLoaderEvents() {
    loaderMuted = rank.header->gate.load(std::memory_order_relaxed) != 0 &&
                  replaceLoaderOpcode(kBreakpointOpcode, kReturnOpcode);
}

void unmuteLoaderEvents() {
    if (loaderMuted) {
        loaderMuted = false;
        replaceLoaderOpcode(kReturnOpcode,
                            kBreakpointOpcode); // gdb has done it if it stopped the rank meanwhile
        reinterpret_cast<void (*)()>(_r_debug.r_brk)();
    }
}

} // namespace stopline::preload
