// Signal actions and masks. The live rank has no seccomp filter, so its checkpoint signal is guarded here.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/features/faults/crash_watch.h"
#include "tracelib/preload/features/python/script_start.h"
#include "tracelib/preload/rank/process/checkpoint_signal.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/trap_guard.h"

#include <cstring>

using namespace stopline::preload;

namespace {

int setCountedAction(int number, const struct sigaction* action, struct sigaction* old) {
    const CrashWatch::Lifted lifted(number);
    struct sigaction next {};
    struct sigaction last {};
    if (action != nullptr) {
        next = *action;
    }
    int result = 0;
    const sighandler_t previous = rank.handlers.install(number, next.sa_handler, [&](sighandler_t used) {
        next.sa_handler = used;
        result = STOPLINE_NEXT(sigaction)(number, action != nullptr ? &next : nullptr, &last);
        return last.sa_handler;
    });
    last.sa_handler = previous;
    if (restoreTrapGuard(number, previous)) {
        last = {};
    }
    if (old != nullptr && result == 0) {
        *old = last;
    }
    return result;
}

void setReservedAction(int number, const SignalAction* action, SignalAction* old) {
    rank.signals.setAction(number, action, old);
    if (number == stopline::trace::kCheckpointSignal && action != nullptr) {
        checkpointSignal.noteAction(*action);
    }
}

/// `flags` are those that `set` gives to an action.
sighandler_t setHandler(int number, sighandler_t handler, sighandler_t (*set)(int, sighandler_t),
                        unsigned flags) {
    if (!rank.signals.isReserved(number)) {
        const CrashWatch::Lifted lifted(number);
        const sighandler_t previous =
            rank.handlers.install(number, handler, [&](sighandler_t used) { return set(number, used); });
        return restoreTrapGuard(number, previous) ? SIG_DFL : previous;
    }
    const SignalAction next{reinterpret_cast<void*>(handler), flags, nullptr, 0};
    SignalAction last{};
    setReservedAction(number, &next, &last);
    return reinterpret_cast<sighandler_t>(last.handler);
}

} // namespace

STOPLINE_EXPORT int sigaction(int number, const struct sigaction* action, struct sigaction* old) noexcept {
    onSignalAction();
    if (number != stopline::trace::kCheckpointSignal || !rank.signals.isReserved(number)) {
        return setCountedAction(number, action, old);
    }
    SignalAction next{};
    SignalAction last{};
    if (action != nullptr) {
        next.handler = reinterpret_cast<void*>(action->sa_handler);
        next.flags = static_cast<unsigned>(action->sa_flags);
        std::memcpy(&next.mask, &action->sa_mask, sizeof next.mask);
    }
    setReservedAction(number, action != nullptr ? &next : nullptr, &last);
    if (old != nullptr) {
        *old = {};
        old->sa_handler = reinterpret_cast<sighandler_t>(last.handler);
        old->sa_flags = static_cast<int>(last.flags);
        std::memcpy(&old->sa_mask, &last.mask, sizeof last.mask);
    }
    return 0;
}

STOPLINE_EXPORT sighandler_t signal(int number, sighandler_t handler) noexcept {
    return setHandler(number, handler, STOPLINE_NEXT(signal), SA_RESTART);
}

STOPLINE_EXPORT sighandler_t sysv_signal(int number, sighandler_t handler) noexcept {
    return setHandler(number, handler, STOPLINE_NEXT(sysv_signal), SA_RESETHAND | SA_NODEFER);
}
STOPLINE_ALIAS(__sysv_signal, sysv_signal); // signal() of programs that are compiled as strict ISO C

STOPLINE_EXPORT int sigprocmask(int how, const sigset_t* change, sigset_t* old) noexcept {
    return checkpointSignal.changeMask(how, change, old, [how](const sigset_t* used, sigset_t* before) {
        return STOPLINE_NEXT(sigprocmask)(how, used, before);
    });
}

STOPLINE_EXPORT int pthread_sigmask(int how, const sigset_t* change, sigset_t* old) noexcept {
    return checkpointSignal.changeMask(how, change, old, [how](const sigset_t* used, sigset_t* before) {
        return STOPLINE_NEXT(pthread_sigmask)(how, used, before);
    });
}
