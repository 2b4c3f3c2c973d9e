#include "tracelib/preload/checkpoint/signals.h"

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/checkpoint/handler_counter.h"
#include "tracelib/preload/checks/crash_watch.h"
#include "tracelib/preload/datalog/kernel.h"
#include "tracelib/preload/interpose.h"

#include <cstring>

namespace stopline::preload {

constinit ProgramSignals programSignals{};

namespace {

/// The reserved signals that the thread believes to be blocked.
__thread SignalMask blockedByProgram __attribute__((tls_model("initial-exec")));

constexpr SignalMask maskOf(int number) {
    return SignalMask{1} << (number - 1);
}

/// Of a past process. The kernel kills one whose system call is trapped while SIGSYS is blocked.
constexpr SignalMask kNeededInHandlers = maskOf(SIGSYS) | maskOf(trace::kCheckpointSignal);

long kernelAction(int number, const SignalAction* action, SignalAction* old) {
    return kernel(SYS_rt_sigaction, number, action, old, sizeof(SignalMask));
}

/// Helper threads often block all signals, which would keep them out of checkpoints.
const sigset_t* withoutCheckpointSignal(int how, const sigset_t* change, sigset_t& copy) {
    if (change == nullptr || how == SIG_UNBLOCK || !programSignals.isReserved(trace::kCheckpointSignal)) {
        return change;
    }
    copy = *change;
    sigdelset(&copy, trace::kCheckpointSignal);
    return &copy;
}

int setCountedAction(int number, const struct sigaction* action, struct sigaction* old) {
    const CrashWatch::Lifted lifted(number);
    struct sigaction next {};
    struct sigaction last {};
    if (action != nullptr) {
        next = *action;
    }
    int result = 0;
    const sighandler_t previous = handlerCounter.install(number, next.sa_handler, [&](sighandler_t used) {
        next.sa_handler = used;
        result = STOPLINE_NEXT(sigaction)(number, action != nullptr ? &next : nullptr, &last);
        return last.sa_handler;
    });
    if (old != nullptr && result == 0) {
        *old = last;
        old->sa_handler = previous;
    }
    return result;
}

sighandler_t setHandler(int number, sighandler_t handler, sighandler_t (*set)(int, sighandler_t)) {
    if (!programSignals.isReserved(number)) {
        const CrashWatch::Lifted lifted(number);
        return handlerCounter.install(number, handler, [&](sighandler_t used) { return set(number, used); });
    }
    const SignalAction next{reinterpret_cast<void*>(handler), SA_RESTART, nullptr, 0};
    SignalAction last{};
    programSignals.setAction(number, &next, &last);
    return reinterpret_cast<sighandler_t>(last.handler);
}

} // namespace

void ProgramSignals::reserve(int number, Handler handler, bool exclusive) {
    kernelAction(number, nullptr, &m_actions[number]);
    struct sigaction action {};
    action.sa_sigaction = handler;
    action.sa_flags = SA_SIGINFO | (exclusive ? SA_RESTART : SA_NODEFER);
    if (exclusive) {
        sigfillset(&action.sa_mask);
    }
    STOPLINE_NEXT(sigaction)(number, &action, nullptr);
    m_reserved |= maskOf(number);
    for (int other = 1; number == SIGSYS && other <= kSignals; ++other) {
        if (SignalAction one{};
            kernelAction(other, nullptr, &one) == 0 && (one.mask & kNeededInHandlers) != 0) {
            one.mask &= ~kNeededInHandlers;
            kernelAction(other, &one, nullptr);
        }
    }
}

bool ProgramSignals::isReserved(int number) const {
    return number >= 1 && number <= kSignals && (m_reserved & maskOf(number)) != 0;
}

bool ProgramSignals::hasHandler(int number, Handler handler) {
    SignalAction action{};
    kernelAction(number, nullptr, &action);
    return action.handler == reinterpret_cast<void*>(handler);
}

void ProgramSignals::forward(int number, siginfo_t* info, void* context) const {
    const SignalAction& action = m_actions[number];
    if (action.handler == reinterpret_cast<void*>(SIG_DFL)) {
        kernelAction(number, &action, nullptr);
        kernel(SYS_tgkill, kernel(SYS_getpid), kernel(SYS_gettid), number);
    } else if (action.handler != reinterpret_cast<void*>(SIG_IGN)) {
        reinterpret_cast<Handler>(action.handler)(number, info, context);
    }
}

long ProgramSignals::setAction(int number, const SignalAction* action, SignalAction* old) {
    SignalAction next = action != nullptr ? *action : SignalAction{};
    if (!isReserved(number)) {
        next.mask &= ~kNeededInHandlers;
        return kernelAction(number, action != nullptr ? &next : nullptr, old);
    }
    if (old != nullptr) {
        *old = m_actions[number];
    }
    if (action != nullptr) {
        m_actions[number] = next;
    }
    return 0;
}

long ProgramSignals::changeMask(int how, const SignalMask* change, SignalMask* old, SignalMask& mask) const {
    const SignalMask seen = mask | blockedByProgram;
    if (change != nullptr) {
        if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) {
            return -EINVAL;
        }
        mask = how == SIG_BLOCK ? seen | *change : how == SIG_UNBLOCK ? seen & ~*change : *change;
        blockedByProgram = 0;
        unblockReserved(mask);
    }
    if (old != nullptr) {
        *old = seen;
    }
    return 0;
}

void ProgramSignals::unblockReserved(SignalMask& mask) const {
    // libc blocks the checkpoint signal only briefly, while a thread starts or ends.
    const SignalMask hidden = mask & m_reserved & ~maskOf(trace::kCheckpointSignal);
    blockedByProgram |= hidden;
    mask &= ~hidden;
}

} // namespace stopline::preload

// The live rank has no filter, so its checkpoint signal is guarded here.

using namespace stopline::preload;

STOPLINE_EXPORT int sigaction(int number, const struct sigaction* action, struct sigaction* old) noexcept {
    if (number != stopline::trace::kCheckpointSignal || !programSignals.isReserved(number)) {
        return setCountedAction(number, action, old);
    }
    SignalAction next{};
    SignalAction last{};
    if (action != nullptr) {
        next.handler = reinterpret_cast<void*>(action->sa_handler);
        next.flags = static_cast<unsigned>(action->sa_flags);
        std::memcpy(&next.mask, &action->sa_mask, sizeof next.mask);
    }
    programSignals.setAction(number, action != nullptr ? &next : nullptr, &last);
    if (old != nullptr) {
        *old = {};
        old->sa_handler = reinterpret_cast<sighandler_t>(last.handler);
        old->sa_flags = static_cast<int>(last.flags);
        std::memcpy(&old->sa_mask, &last.mask, sizeof last.mask);
    }
    return 0;
}

STOPLINE_EXPORT sighandler_t signal(int number, sighandler_t handler) noexcept {
    return setHandler(number, handler, STOPLINE_NEXT(signal));
}

STOPLINE_EXPORT sighandler_t sysv_signal(int number, sighandler_t handler) noexcept {
    return setHandler(number, handler, STOPLINE_NEXT(sysv_signal));
}
STOPLINE_ALIAS(__sysv_signal, sysv_signal); // signal() of programs that are compiled as strict ISO C

STOPLINE_EXPORT int sigprocmask(int how, const sigset_t* change, sigset_t* old) noexcept {
    sigset_t copy;
    return STOPLINE_NEXT(sigprocmask)(how, withoutCheckpointSignal(how, change, copy), old);
}

STOPLINE_EXPORT int pthread_sigmask(int how, const sigset_t* change, sigset_t* old) noexcept {
    sigset_t copy;
    return STOPLINE_NEXT(pthread_sigmask)(how, withoutCheckpointSignal(how, change, copy), old);
}
