#include "tracelib/preload/features/python/python_rank.h"

#include "tracelib/format/control/python_stops.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/features/python/assignment.h"
#include "tracelib/preload/features/python/python_state.h"
#include "tracelib/preload/features/python/rank_copy.h"
#include "tracelib/preload/features/python/script_start.h"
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

constinit PythonRank* pythonRank = nullptr;

/// The arguments of this event are the hook, and the type, value and traceback of the exception.
int stopAtUncaught(const char* event, PythonObject arguments, void*) {
    if (std::strcmp(event, "sys.excepthook") == 0 && isScriptDebugged() &&
        python.tupleItem(arguments, 1) != *python.keyboardInterrupt) {
        pythonRank->control.uncaught = 1;
        stopline_python_uncaught();
        // An extension can print an exception while the script goes on.
        if (rank.owner && threadPointer() == pythonRank->mainThread && python.currentFrame() == nullptr) {
            rank.hooks.atUncaughtException();
        }
        pythonRank->control.uncaught = 0;
        pythonRank->stops.refresh();
    }
    return 0;
}

namespace {

void wakeInterpreter() {
    const auto refresh = [](void*) {
        pythonRank->stops.refresh();
        return 0;
    };
    const int savedErrno = errno;
    if (python.isInitialized() != 0) {
        const LibraryScope scope; // a replay would wait for the logged turn at the interpreter's lock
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
        PythonObject raised = pythonRank->stops.raised();
        PythonObject names = runPythonScript(
            query.data(), "from_library",
            python.build("(yO)", FrameReader::startDirectory(), raised != nullptr ? raised : python.none));
        copyPythonText(names != nullptr ? python.item(names, "reply") : nullptr, reply, "");
        return 0;
    };
    const int savedErrno = errno;
    const bool answered =
        isPythonAssignment(query.data()) ? runPythonAssignment(query) : runInCopy(run, query);
    errno = savedErrno;
    return answered ? 1 : 0;
}

/// An audit hook. The program starts its interpreter after the debugger has set the rules.
int joinEmbeddedInterpreter(const char* event, PythonObject, void*) {
    if (std::strcmp(event, "exec") == 0 && threadPointer() == pythonRank->mainThread && !thread.inLibrary &&
        PythonScope::possible()) {
        pythonRank->control.mainThreadState = reinterpret_cast<std::uint64_t>(python.threadState());
        pythonRank->stops.refresh();
    }
    return 0;
}

bool isOutermostCall() {
    return thread.depth == 0 && !thread.inLibrary && rank.owner;
}

} // namespace

bool mapPythonRank(bool isEmbedded) {
    if (pythonRank != nullptr) {
        return true;
    }
    python.find();
    const bool hasInterpreter = isEmbedded ? python.present : PythonScope::possible();
    if (!hasInterpreter || python.layout.minor == 0 || !python.findForDebugging()) {
        return false;
    }
    FrameReader::noteStartDirectory();
    const long address = kernel(SYS_mmap, trace::kPythonControlAddress, sizeof(PythonRank),
                                PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (address != toWord(trace::kPythonControlAddress)) {
        kernel(SYS_munmap, address, sizeof(PythonRank));
        return false;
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
    control.magic = trace::kPythonControlMagic;
    return true;
}

void startPython() {
    if (mapPythonRank() && threadPointer() == pythonRank->mainThread) {
        pythonRank->control.inCall = 1;
    } else if (pythonRank == nullptr && (rank.header->alsoNoted.load() & trace::kEmbeddedPython) != 0 &&
               mapPythonRank(true)) {
        python.addAuditHook(joinEmbeddedInterpreter, nullptr);
    }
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
        pythonRank->stops.onMpiCall();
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
    // The hook that logs the exception must come first, so that the record exists at the stop.
    if (PythonScope::possible() && !std::exchange(pythonRank->watchesExceptions, true)) {
        const LibraryScope library;
        const PythonScope scope;
        const std::uint32_t noted = rank.header->alsoNoted.load(std::memory_order_relaxed);
        if ((noted & trace::kNoteChecks) == 0) { // the checks have a hook of their own
            watchPythonExceptions(PythonCallSites::logException);
        }
        python.addAuditHook(stopAtUncaught, nullptr);
        if ((noted & trace::kDebugsPython) != 0 || rank.replays()) {
            replaceBreakpointHook();
        }
    }
    pythonRank->control.inCall = 0;
    pythonRank->stops.onReturn();
}

CodeAddress PythonCall::siteInScript(CodeAddress native, trace::FunctionId function) {
    return rank.owner ? CodeAddress{pythonRank->sites.siteOf(native.value(), std::uint16_t(function))}
                      : native;
}

} // namespace stopline::preload
