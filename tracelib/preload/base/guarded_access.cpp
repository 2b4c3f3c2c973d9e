#include "tracelib/preload/base/guarded_access.h"

#include <csetjmp>
#include <csignal>
#include <sys/uio.h>

namespace stopline::preload {

static __thread sigjmp_buf* faultRecovery __attribute__((tls_model("initial-exec")));

bool peekMemory(long pid, Word address, void* bytes, std::size_t size) {
    const iovec to{bytes, size};
    const iovec from{fromWord<void*>(address), size};
    return kernel(SYS_process_vm_readv, pid, &to, 1, &from, 1, 0) == long(size);
}

void guard(Call<> work) {
    const std::uint64_t faults = std::uint64_t{1} << (SIGSEGV - 1) | std::uint64_t{1} << (SIGBUS - 1);
    std::uint64_t before = 0;
    kernel(SYS_rt_sigprocmask, SIG_UNBLOCK, &faults, &before, sizeof before);
    sigjmp_buf recovery;
    sigjmp_buf* const outer = faultRecovery;
    if (sigsetjmp(recovery, 0) == 0) {
        faultRecovery = &recovery;
        work();
    }
    faultRecovery = outer;
    kernel(SYS_rt_sigprocmask, SIG_SETMASK, &before, 0, sizeof before);
}

void abandonGuardedWork() {
    if (faultRecovery != nullptr) {
        siglongjmp(*faultRecovery, 1);
    }
}

} // namespace stopline::preload
