#include "tracelib/preload/rank/process/signals.h"

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/kernel.h"

#include <cstring>

namespace stopline::preload {

namespace {

/// The reserved signals that the thread believes to be blocked.
__thread SignalMask blockedByProgram __attribute__((tls_model("initial-exec")));

/// Of a past process. The kernel kills one whose system call is trapped while SIGSYS is blocked.
constexpr SignalMask kNeededInHandlers = maskOf(SIGSYS) | maskOf(trace::kCheckpointSignal);

} // namespace

void ProgramSignals::reserve(int number, Handler handler, bool exclusive) {
    kernelAction(number, nullptr, &m_actions[number]);
    struct sigaction action {};
    action.sa_sigaction = handler;
    action.sa_flags = SA_SIGINFO | (exclusive ? SA_RESTART : SA_NODEFER);
    if (exclusive) {
        std::memset(&action.sa_mask, 0xff, sizeof action.sa_mask); // libc's own signals too
    }
    m_reserved &= ~maskOf(number); // a past process would take this call for the program's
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
        if (how == SIG_BLOCK) {
            mask = seen | *change;
        } else if (how == SIG_UNBLOCK) {
            mask = seen & ~*change;
        } else {
            mask = *change;
        }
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
