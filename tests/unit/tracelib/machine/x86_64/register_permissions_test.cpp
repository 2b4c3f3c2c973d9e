#include "tracelib/machine/register_permissions.h"

#include <gtest/gtest.h>

#include <csignal>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>

namespace stopline::machine {
namespace {

constexpr int kTileData = 18;

/// Few hosts have AMX, so a request ends the process with the number of the component as its exit code.
void exitAtRequest() {
    constexpr std::uint32_t kRequest = 0x1023;
    sock_filter filter[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                            BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_arch_prctl, 0, 3),
                            BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, args)),
                            BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, kRequest, 0, 1),
                            BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP),
                            BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    const sock_fprog program{std::size(filter), filter};
    struct sigaction action {};
    action.sa_flags = SA_SIGINFO;
    action.sa_sigaction = [](int, siginfo_t*, void* context) {
        _exit(int(static_cast<ucontext_t*>(context)->uc_mcontext.gregs[REG_RSI]));
    };
    sigaction(SIGSYS, &action, nullptr);
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program);
}

TEST(RegisterPermissions, OnlyTheMissingOnesAreRequested) {
    const auto restore = [](std::uint64_t saved) {
        exitAtRequest();
        requestRegisterPermissions(saved);
        _exit(100);
    };
    EXPECT_EXIT(restore(registerPermissions()), testing::ExitedWithCode(100), "");
    EXPECT_EXIT(restore(registerPermissions() | 1U << kTileData), testing::ExitedWithCode(kTileData), "");
}

} // namespace
} // namespace stopline::machine
