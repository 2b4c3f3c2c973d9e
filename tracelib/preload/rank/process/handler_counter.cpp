#include "tracelib/preload/rank/process/handler_counter.h"

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/program_timers.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/signals.h"

#include <algorithm>

namespace stopline::preload {

namespace {

__thread std::atomic<std::uint64_t> handlerRunsOfThread __attribute__((tls_model("initial-exec")));

} // namespace

std::uint64_t HandlerCounter::runsInThread() {
    return handlerRunsOfThread.load();
}

void HandlerCounter::noteRun(int number) {
    m_lastSignal = number;
    ++m_runs;
    ++handlerRunsOfThread;
    programTimers.noteSignal(number);
}

void HandlerCounter::start() {
    m_started = true;
    for (int number = 1; number < NSIG; ++number) {
        SignalAction action{};
        if (counts(number) && kernel(SYS_rt_sigaction, number, 0, &action, sizeof(SignalMask)) == 0 &&
            toWord(action.handler) > toWord(SIG_IGN)) {
            m_handlers[number] = reinterpret_cast<sighandler_t>(action.handler);
            action.handler = reinterpret_cast<void*>(&onSignal);
            kernel(SYS_rt_sigaction, number, &action, 0, sizeof(SignalMask));
        }
    }
}

sighandler_t HandlerCounter::handlerOf(int number) const {
    SignalAction action{};
    kernel(SYS_rt_sigaction, number, 0, &action, sizeof(SignalMask));
    const auto installed = reinterpret_cast<sighandler_t>(action.handler);
    return installed == countingHandler() ? m_handlers[number].load() : installed;
}

/// A replay repeats faults by itself. The signals between SIGSYS and SIGRTMIN belong to libc.
bool HandlerCounter::counts(int number) const {
    constexpr int kFaults[] = {SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV};
    return m_started && number > 0 && number < NSIG && (number < SIGSYS || number >= SIGRTMIN) &&
           number != trace::kCheckpointSignal && std::ranges::count(kFaults, number) == 0;
}

sighandler_t HandlerCounter::substitute(int number, sighandler_t handler) {
    const bool isFunction = toWord(handler) > toWord(SIG_IGN) && handler != SIG_HOLD;
    if (!isFunction || handler == countingHandler() || thread.inLibrary) {
        return handler;
    }
    m_handlers[number] = handler;
    return countingHandler();
}

sighandler_t HandlerCounter::countingHandler() {
    return fromWord<sighandler_t>(toWord(&onSignal));
}

/// The kernel passes three arguments to either kind of handler. The tail call leaves no frame on the stack.
void HandlerCounter::onSignal(int number, siginfo_t* info, void* context) {
    rank.handlers.noteRun(number);
    fromWord<ProgramSignals::Handler>(toWord(rank.handlers.m_handlers[number].load()))(number, info, context);
}

} // namespace stopline::preload
