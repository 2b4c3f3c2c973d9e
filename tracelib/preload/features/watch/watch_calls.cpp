#include "tracelib/preload/features/watch/watch_calls.h"
#include "tracelib/preload/base/filter_program.h"

#include <cerrno>
#include <initializer_list>

namespace stopline::preload {

bool trapCallsWithPointers() {
    // These use no memory of the program, or cannot be made from a signal handler.
    constexpr std::uint32_t kDirectCalls[] = {
        SYS_mmap,        SYS_munmap,     SYS_mremap,      SYS_mprotect,        SYS_madvise,
        SYS_brk,         SYS_close,      SYS_lseek,       SYS_getpid,          SYS_gettid,
        SYS_kill,        SYS_tgkill,     SYS_sched_yield, SYS_clone,           SYS_fork,
        SYS_vfork,       SYS_execve,     SYS_exit,        SYS_exit_group,      SYS_rt_sigreturn,
        SYS_sigaltstack, SYS_arch_prctl, SYS_rseq,        SYS_set_robust_list, SYS_set_tid_address};
    FilterProgram filter;
    filter.allowFrom(stoplineUnfilteredReturn);
    filter.load(offsetof(seccomp_data, nr));
    for (const std::uint32_t call : kDirectCalls) {
        filter.answerIf(call, SECCOMP_RET_ALLOW);
    }
    filter.answerIf(SYS_clone3, SECCOMP_RET_ERRNO | ENOSYS); // libc then uses clone, which reads no memory
    // ProgramSignals emulates these two, and makes the real calls itself.
    for (const std::uint32_t call : {SYS_rt_sigaction, SYS_rt_sigprocmask}) {
        filter.skipUnless(call, FilterProgram::kAllowFromLength + 1);
        filter.allowFrom(stoplineSystemCallReturn);
        filter.answer(SECCOMP_RET_TRAP);
    }
    filter.answer(SECCOMP_RET_TRAP);
    return filter.install();
}

} // namespace stopline::preload
