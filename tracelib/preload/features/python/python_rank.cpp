#include "tracelib/preload/features/python/python_rank.h"

#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/features/python/call_sites.h"
#include "tracelib/preload/features/python/line_stops.h"
#include "tracelib/preload/features/python/rank_copy.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cerrno>
#include <cstdio>
#include <new>
#include <sys/mman.h>
#include <utility>

/// gdb's breakpoint. Must stay a function of its own.
extern "C" __attribute__((noinline, noipa, used)) void stopline_python_uncaught() {
    asm volatile("" ::: "memory");
}

namespace stopline::preload {

/// It lies in fresh pages, of which few are ever touched. So its large members have no initialisers.
class PythonRank {
  public:
    PythonRank() { frames.start(); }

    trace::PythonControl control;
    FrameReader frames;
    PythonCallSites sites{frames};
    LineStops stops{control, frames};
    std::uint64_t mainThread = threadPointer();
    bool watchesExceptions = false;
};

constinit PythonRank* pythonRank = nullptr;

namespace {

/// The arguments of this event are the hook, and the type, value and traceback of the exception.
int stopAtUncaught(const char* event, PythonObject arguments, void*) {
    if (std::strcmp(event, "sys.excepthook") == 0 && rank.owner &&
        python.tupleItem(arguments, 1) != *python.keyboardInterrupt) {
        pythonRank->control.uncaught = 1;
        stopline_python_uncaught();
        pythonRank->control.uncaught = 0;
    }
    return 0;
}

void wakeInterpreter() {
    const auto refresh = [](void*) {
        pythonRank->stops.refresh();
        return 0;
    };
    const int savedErrno = errno;
    if (python.isInitialized() != 0) {
        python.addPendingCall(refresh, nullptr);
    }
    errno = savedErrno;
}

/// Returns 1 if `query` has the script's reply, and 0 if it has an error.
long answerQuery() {
    const std::span<char> query = pythonRank->control.query;
    if (python.isInitialized() == 0) {
        std::snprintf(query.data(), query.size(), "The Python interpreter has ended.");
        return 0;
    }
    const auto run = [query](std::span<char> reply) {
        PythonObject names = runPythonScript(query.data());
        copyPythonText(names != nullptr ? python.item(names, "reply") : nullptr, reply, "");
        return 0;
    };
    const int savedErrno = errno;
    const bool answered = runInCopy(run, query);
    errno = savedErrno;
    return answered ? 1 : 0;
}

bool isOutermostCall() {
    return thread.depth == 0 && !thread.inLibrary && rank.owner;
}

} // namespace

void startPython() {
    python.find();
    if (!PythonScope::possible() || python.layout.minor == 0 || pythonRank != nullptr ||
        !python.findForDebugging()) {
        return;
    }
    const long address = kernel(SYS_mmap, trace::kPythonControlAddress, sizeof(PythonRank),
                                PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (address != toWord(trace::kPythonControlAddress)) {
        kernel(SYS_munmap, address, sizeof(PythonRank));
        return;
    }
    kernel(SYS_madvise, address, sizeof(PythonRank), MADV_NOHUGEPAGE);
    pythonRank = new (fromWord<void*>(address)) PythonRank;
    trace::PythonControl& control = pythonRank->control;
    control.uncaughtFunction = reinterpret_cast<std::uint64_t>(stopline_python_uncaught);
    control.wakeFunction = reinterpret_cast<std::uint64_t>(wakeInterpreter);
    control.queryFunction = reinterpret_cast<std::uint64_t>(answerQuery);
    control.returnTrap = reinterpret_cast<std::uint64_t>(stoplineReturnTrap);
    control.layout = python.layout;
    control.mainThreadState = reinterpret_cast<std::uint64_t>(python.threadState());
    control.inCall = 1;
    control.magic = trace::kPythonControlMagic;
}

void enterPythonPast(bool isProbe) {
    if (pythonRank != nullptr) {
        pythonRank->stops.enterPast(isProbe);
    }
}

void PythonCall::enter() {
    if (!isOutermostCall() || threadPointer() != pythonRank->mainThread) {
        return;
    }
    pythonRank->control.inCall = 1;
    if (const auto line =
            pythonRank->stops.isProbe() ? pythonRank->sites.callingLine() : PythonCallSites::Line();
        line.code != nullptr) {
        pythonRank->stops.publishPlace(line.code, python.lineOfInstruction(line.code, line.instruction));
    }
}

void PythonCall::leave() {
    if (!isOutermostCall()) {
        return;
    }
    if (threadPointer() != pythonRank->mainThread) {
        pythonRank->stops.refresh();
        return;
    }
    // The hook of the checks must come first, so that it has logged the exception at the stop.
    if (!std::exchange(pythonRank->watchesExceptions, true)) {
        const LibraryScope library;
        const PythonScope scope;
        python.addAuditHook(stopAtUncaught, nullptr);
    }
    pythonRank->control.inCall = 0;
    pythonRank->stops.onReturn();
}

CodeAddress PythonCall::siteInScript(CodeAddress native, trace::FunctionId function) {
    return CodeAddress{pythonRank->sites.siteOf(native.value(), std::uint16_t(function))};
}

} // namespace stopline::preload
