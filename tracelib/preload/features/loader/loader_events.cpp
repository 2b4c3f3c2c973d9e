#include "tracelib/preload/features/loader/loader_events.h"

#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/features/loader/quiet_load.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cerrno>
#include <fcntl.h>
#include <link.h>
#include <sys/syscall.h>

extern "C" {
// NOLINTNEXTLINE(readability-identifier-naming): gdb's helper looks it up
__attribute__((used)) struct {
    std::atomic<bool> allowed;  ///< gdb sets it
    std::atomic<bool> happened; ///< gdb clears it
} stopline_quiet_loads;
}

namespace stopline::preload {
namespace {

using machine::kBreakpointOpcode, machine::kReturnOpcode;

bool loaderMuted = false;
std::atomic<ElfW(Addr)> loaderHook{0}; ///< The empty function that the loader calls for debuggers.

/// dlsym would clear the program's dlerror.
ElfW(Addr) findLoaderHook() {
    if (loaderHook == 0) {
        forEachModule([](const LoadedModule& loaded) {
            const DynamicModule module(loaded);
            if (const Symbol* symbol = module.find({"_r_debug"})) {
                loaderHook = fromWord<const r_debug*>(module.addressOf(*symbol))->r_brk;
            }
            return loaderHook != 0 ? -1 : 0;
        });
    }
    return loaderHook;
}

/// /proc/self/mem can write to read-only
/// code.
bool replaceLoaderOpcode(machine::Opcode from, machine::Opcode to) {
    if (findLoaderHook() == 0 ||
        *reinterpret_cast<const volatile machine::Opcode*>(loaderHook.load()) != from) {
        return false;
    }
    const int savedErrno = errno;
    const LibraryScope own;
    const long memory = kernel(SYS_openat, AT_FDCWD, "/proc/self/mem", O_WRONLY | O_CLOEXEC);
    const bool written =
        debuggerIsThere() && kernel(SYS_pwrite64, memory, &to, sizeof to, loaderHook.load()) == sizeof to;
    kernel(SYS_close, memory);
    errno = savedErrno;
    return written;
}

/// A checkpoint, a replay and a forked child all have another process id.
bool isLiveProcess() {
    return !rank.replays() && kernel(SYS_getpid) == rank.pid;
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
        reinterpret_cast<void (*)()>(loaderHook.load())();
    }
}

QuietLoad::QuietLoad(bool wanted) {
    if (wanted && stopline_quiet_loads.allowed && isLiveProcess()) {
        stopline_quiet_loads.happened = true;
        m_muted = replaceLoaderOpcode(kBreakpointOpcode, kReturnOpcode);
    }
}

QuietLoad::~QuietLoad() {
    if (m_muted && isLiveProcess()) {
        stopline_quiet_loads.happened = true; // gdb may have cleared it at a stop meanwhile
        replaceLoaderOpcode(kReturnOpcode, kBreakpointOpcode);
    }
}

} // namespace stopline::preload
