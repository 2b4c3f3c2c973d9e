#include "replay/agent/live/fail_safe.h"

#include <array>
#include <atomic>
#include <csignal>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

constexpr std::array kAgentFaults{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};

const FailSafe* installedFailSafe = nullptr;
pid_t failSafeOwner = 0; ///< the agent's forks inherit the handler

void maskSignal(int how, int signal) {
    sigset_t one;
    sigemptyset(&one);
    sigaddset(&one, signal);
    ::sigprocmask(how, &one, nullptr);
}

[[noreturn]] void standByRank(const FailSafe& failSafe) {
    constexpr int kLookMs = 1000;
    int rankStatus = failSafe.reapedStatus();
    while (true) {
        int status = 0;
        for (pid_t pid = 0; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
            rankStatus = pid == failSafe.rank ? status : rankStatus;
        }
        if (rankStatus != -1) {
            ::_exit(endAsRank(rankStatus));
        }
        if (::getppid() != failSafe.launcher) {
            ::_exit(1); // the rank dies with its agent
        }
        pollfd wait{failSafe.signalFd, POLLIN, 0};
        ::poll(&wait, 1, kLookMs);
        for (signalfd_siginfo info{}; ::read(failSafe.signalFd, &info, sizeof info) == sizeof info;) {
            if (info.ssi_signo != SIGCHLD && pid_t(info.ssi_pid) != failSafeOwner) {
                failSafe.passOn(int(info.ssi_signo));
            }
        }
    }
}

void onAgentFault(int signal, siginfo_t* info, void* /*context*/);

void catchAgentFault(int signal) {
    struct sigaction action {};
    action.sa_sigaction = onAgentFault;
    action.sa_flags = SA_SIGINFO | SA_NODEFER | SA_ONSTACK;
    ::sigaction(signal, &action, nullptr);
}

void onAgentFault(int signal, siginfo_t* info, void* /*context*/) {
    constexpr unsigned kCleanUpSeconds = 10;
    static std::atomic<bool> hasFailed = false;
    const bool isOwnFault = info->si_code > 0 || info->si_pid == failSafeOwner;
    if (::getpid() != failSafeOwner || !(isOwnFault || hasFailed)) {
        ::signal(signal, SIG_DFL);
        ::raise(signal);
        return;
    }
    if (::syscall(SYS_gettid) != failSafeOwner) {
        ::syscall(SYS_tgkill, failSafeOwner, failSafeOwner, signal == SIGABRT ? SIGSEGV : signal);
        while (true) {
            ::pause();
        }
    }
    if (!hasFailed.exchange(true)) {
        installedFailSafe->freeRank();
        catchAgentFault(SIGALRM);
        maskSignal(SIG_UNBLOCK, SIGALRM);
        ::alarm(kCleanUpSeconds);
        installedFailSafe->cleanUp(signal);
    }
    ::alarm(0);
    maskSignal(SIG_BLOCK, SIGALRM);
    maskSignal(SIG_BLOCK, SIGABRT); // abort() has unblocked it, but a launcher's is meant for the rank
    standByRank(*installedFailSafe);
}

} // namespace

void installFailSafe(FailSafe failSafe) {
    static std::array<char, 256 << 10> handlerStack; // the fault may be a stack overflow
    const stack_t stack{.ss_sp = handlerStack.data(), .ss_flags = 0, .ss_size = handlerStack.size()};
    ::sigaltstack(&stack, nullptr);
    installedFailSafe = new FailSafe(std::move(failSafe));
    failSafeOwner = ::getpid();
    for (const int signal : kAgentFaults) {
        catchAgentFault(signal);
    }
}

int endAsRank(int status) {
    if (!WIFSIGNALED(status)) {
        return WEXITSTATUS(status);
    }
    const int signal = WTERMSIG(status);
    ::prctl(PR_SET_DUMPABLE, 0); // the core, if any, is the rank's
    ::signal(signal, SIG_DFL);
    maskSignal(SIG_UNBLOCK, signal);
    ::kill(::getpid(), signal);
    return 128 + signal;
}

} // namespace stopline::agent
