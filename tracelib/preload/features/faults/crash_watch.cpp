#include "tracelib/preload/features/faults/crash_watch.h"

#include "tracelib/machine/atomic_detour.h"
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/features/faults/library_fault.h"
#include "tracelib/preload/features/faults/signal_frame.h"
#include "tracelib/preload/rank/process/signals.h"

#include <algorithm>
#include <utility>

namespace stopline::preload {

namespace {

constexpr int kFatalSignals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
/// These are watched only while they have their default action.
constexpr int kEndingSignals[] = {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGXCPU};

constinit bool watchesCrashes = false;
constinit CrashWatch::Observer crashObserver = nullptr;
constinit CrashWatch::Keeper crashKeeper{};
constinit SignalAction programActions[NSIG] = {};
/// Those that MPI or its transports have installed. UCX's restores the default action behind sigaction's
/// back, and a fault of another thread then kills the rank.
constinit const void* handlersOfMpi[NSIG] = {};

bool isEndingSignal(int number) {
    return std::ranges::count(kEndingSignals, number) > 0;
}

bool isDefault(const SignalAction& action) {
    return action.handler == reinterpret_cast<void*>(SIG_DFL);
}

void keepEnd() {
    if (crashKeeper.beforeEnd != nullptr) {
        crashKeeper.beforeEnd(SignalFrameScope::currentSignal());
    }
}

void onEndingSignal(int number, const siginfo_t& info, const void* context) {
    const SignalFrameScope frame(info, context);
    keepEnd();
    const SignalAction standard{};
    kernelAction(number, &standard, nullptr);
    kernel(SYS_tgkill, kernel(SYS_getpid), kernel(SYS_gettid), number);
}

/// The unwinder cannot start at the target of a call through a bad pointer, so it starts at the call.
void observeSignal(int number, const siginfo_t& info, void* context) {
    const machine::CodePlace place = machine::placeOf(context);
    if (number == SIGSEGV && info.si_code > 0 && toWord(info.si_addr) == place.instruction) {
        runGuarded([&] { machine::setPlace(context, machine::callOfLeaf(place)); });
    }
    crashObserver(number, "");
    machine::setPlace(context, place);
}

void onFatalSignal(int number, siginfo_t* info, void* context) {
    if (isEndingSignal(number)) {
        onEndingSignal(number, *info, context);
        return;
    }
    abandonGuardedWork();
    if ((number == SIGSEGV || number == SIGBUS) && info->si_code > 0 &&
        toWord(info->si_addr) != machine::placeOf(context).instruction) {
        machine::rewindDetour(context);
    }
    const SignalAction action = programActions[number];
    const bool byDefault = isDefault(action);
    // A program may handle faults as part of its work.
    constexpr int kMostHandled = 64;
    static constinit std::atomic<int> handled{0};
    const bool ours = reportLibraryFault(number, *info, context);
    if (!ours && crashObserver != nullptr && (byDefault || handled < kMostHandled)) {
        ++handled;
        const int savedErrno = errno;
        observeSignal(number, *info, context);
        errno = savedErrno;
    }
    const SignalFrameScope frame(*info, context);
    // MPI's handlers and those that are meant to run once only report the crash. They may block in malloc.
    constexpr unsigned long kReportsOnce = SA_RESETHAND | SA_SIGINFO;
    if (byDefault || action.handler == handlersOfMpi[number] ||
        (action.flags & kReportsOnce) == kReportsOnce) {
        keepEnd();
    }
    if (byDefault || (action.flags & SA_RESETHAND) != 0) {
        const SignalAction standard{};
        kernelAction(number, &standard, nullptr);
    }
    if (!byDefault) {
        frame.announceHandler();
        reinterpret_cast<ProgramSignals::Handler>(action.handler)(number, info, context);
        SignalAction next{};
        kernelAction(number, nullptr, &next);
        const bool isOwnAbort = number == SIGABRT && info->si_code == SI_TKILL; // abort() raises it again
        if (isOwnAbort || (isDefault(next) && info->si_code > 0)) {
            keepEnd();
        }
    } else if (info->si_code <= 0) { // a fault repeats by itself
        kernel(SYS_tgkill, kernel(SYS_getpid), kernel(SYS_gettid), number);
    }
}

bool watchesProgram() {
    return crashObserver != nullptr || crashKeeper.beforeEnd != nullptr;
}

bool isWatched(int number) {
    if (isEndingSignal(number)) {
        return crashKeeper.beforeEnd != nullptr;
    }
    return watchesCrashes && std::ranges::count(kFatalSignals, number) > 0 &&
           (number != SIGABRT || watchesProgram());
}

/// libc's code that returns from a handler. A default action lacks it.
void* signalRestorer() {
    static constinit void* restorer = nullptr;
    if (SignalAction before{}; restorer == nullptr && kernelAction(SIGSEGV, nullptr, &before) == 0) {
        struct sigaction probe {};
        SignalAction filled{};
        STOPLINE_NEXT(sigaction)(SIGSEGV, &probe, nullptr);
        kernelAction(SIGSEGV, &before, &filled);
        restorer = filled.restorer;
    }
    return restorer;
}

void watchSignal(int number) {
    SignalAction action{};
    kernelAction(number, nullptr, &action);
    if (!isWatched(number) || action.handler == reinterpret_cast<void*>(SIG_IGN) ||
        action.handler == reinterpret_cast<void*>(onFatalSignal) ||
        (isEndingSignal(number) && !isDefault(action))) {
        return;
    }
    // A handler that restores the default is about to raise the signal again, which has been seen.
    if (const int handled = SignalFrameScope::currentSignal(); handled != 0 && isDefault(action)) {
        if (handled == number) {
            keepEnd();
        }
        return;
    }
    programActions[number] = action;
    action.handler = reinterpret_cast<void*>(onFatalSignal);
    action.flags = (action.flags & ~SA_RESETHAND) | SA_SIGINFO | machine::kHasRestorer |
                   (watchesProgram() ? SA_ONSTACK : 0);
    action.restorer = action.restorer != nullptr ? action.restorer : signalRestorer();
    if (action.restorer != nullptr || machine::kHasRestorer == 0) {
        kernelAction(number, &action, nullptr);
    }
}

/// Without it, a stack overflow could not be handled.
void provideSignalStack() {
    constexpr std::size_t kBytes = 1 << 20;
    stack_t stack{};
    if (kernel(SYS_sigaltstack, 0, &stack) == 0 && (stack.ss_flags & SS_DISABLE) != 0) {
        stack = {takePages(kBytes), 0, kBytes};
        if (stack.ss_sp != nullptr) {
            kernel(SYS_sigaltstack, &stack, 0);
        }
    }
}

void watchSanitizer() {
    static const char* (*verdict)() = nullptr;
    verdict = reinterpret_cast<decltype(verdict)>(ownSymbol(RTLD_DEFAULT, "__asan_get_report_description"));
    const auto setCallback = reinterpret_cast<void (*)(void (*)(const char*))>(
        ownSymbol(RTLD_DEFAULT, "__asan_set_error_report_callback"));
    if (verdict != nullptr && setCallback != nullptr) {
        setCallback([](const char*) { crashObserver(0, verdict()); });
    }
}

} // namespace

void CrashWatch::start(Observer observer) {
    crashObserver = observer;
    provideSignalStack();
    watchLibrary();
    watchSanitizer();
}

void CrashWatch::setKeeper(const Keeper& keeper) {
    crashKeeper = keeper;
    provideSignalStack();
    watchesCrashes = true;
    const auto watch = [](int number) {
        watchSignal(number);
        if (const SignalAction& action = programActions[number];
            !isDefault(action) && !isProgramCode(action.handler)) {
            handlersOfMpi[number] = action.handler;
        }
        crashKeeper.onFinalAction(number);
    };
    std::ranges::for_each(kFatalSignals, watch);
    std::ranges::for_each(kEndingSignals, watch);
}

void CrashWatch::watchLibrary() {
    if (!std::exchange(watchesCrashes, true)) {
        std::ranges::for_each(kFatalSignals, watchSignal);
    }
}

CrashWatch::Lifted::Lifted(int number) : m_number(number) {
    if (isWatched(number) && ProgramSignals::hasHandler(number, onFatalSignal)) {
        kernelAction(number, &programActions[number], nullptr);
    }
}

CrashWatch::Lifted::~Lifted() {
    const bool isKept = crashKeeper.beforeEnd != nullptr;
    if (isKept) {
        crashKeeper.onNewAction(m_number);
    }
    if (isWatched(m_number)) {
        watchSignal(m_number);
    }
    if (isKept) {
        crashKeeper.onFinalAction(m_number);
    }
}

} // namespace stopline::preload
