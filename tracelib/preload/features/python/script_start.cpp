#include "tracelib/preload/features/python/script_start.h"

#include "tracelib/format/control/python_stops.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/features/python/python_state.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cerrno>
#include <cstdlib>
#include <dlfcn.h>
#include <pthread.h>
#include <utility>

namespace stopline::preload {

namespace {

struct ScriptStart {
    EarlyDebugger debugger{};
    bool fromFirstLine = false;
    bool awaitsInterpreter = false;
    bool runsScript = false; ///< the interpreter has imported `site`
    bool begun = false;      ///< the user's code has
    bool met = false;
    long hookingProcess = 0;
};
constinit ScriptStart scriptStart;

void meetDebugger(bool atFirstLine) {
    if (isScriptDebugged() || rank.phase != Phase::Outside || !mapPythonRank() ||
        threadPointer() != pythonRank->mainThread) {
        return;
    }
    const int savedErrno = errno;
    pythonRank->control.inCall = 1; // gdb need not wake the interpreter
    scriptStart.met = scriptStart.debugger.meet();
    pythonRank->control.inCall = 0;
    if (scriptStart.met) {
        pthread_atfork(nullptr, nullptr, [] { scriptStart.met = false; });
        pythonRank->stops.startScript(atFirstLine);
    }
    errno = savedErrno;
}

bool isCodeOfUser(PythonObject code) {
    const PythonScope scope;
    PythonObject file = python.namedAttribute(code, "co_filename");
    const char* path = file != nullptr ? python.utf8(file, nullptr) : nullptr;
    const bool isUsers = path != nullptr && path[0] != '<' && !isInstalledPath(path);
    python.release(file);
    return isUsers;
}

int onEventBeforeInit(const char* event, PythonObject arguments, void*) {
    if (rank.owner) [[likely]] {
        return 0;
    }
    const std::string_view name = event;
    scriptStart.runsScript = scriptStart.runsScript || name.starts_with("cpython.run_");
    if (name == "exec" && scriptStart.runsScript && !scriptStart.begun &&
        isCodeOfUser(python.tupleItem(arguments, 0))) {
        scriptStart.begun = true;
        replaceBreakpointHook();
        if (scriptStart.fromFirstLine) {
            meetDebugger(true);
        }
    } else if (name == "os.exec" && std::exchange(scriptStart.met, false)) {
        // gdb's breakpoints have addresses of this program, so the next program needs a new gdb.
        scriptStart.debugger.leave();
        pythonRank->stops.enterPast(false);
    } else if (name == "sys.excepthook" && scriptStart.met) {
        stopAtUncaught(event, arguments, nullptr);
    }
    return 0;
}

/// `original` is sys.__breakpointhook__. It serves if the user has chosen another debugger or none, and in
/// the program's forks.
PythonObject onBreakpointCall(PythonObject original, PythonObject arguments, PythonObject keywords) {
    const char* chosen = std::getenv("PYTHONBREAKPOINT");
    if ((chosen != nullptr && chosen[0] != '\0') ||
        (!rank.owner && kernel(SYS_getpid) != scriptStart.hookingProcess)) {
        using Caller = PythonObject (*)(PythonObject, PythonObject, PythonObject);
        return reinterpret_cast<Caller>(ownSymbol(RTLD_DEFAULT, "PyObject_Call"))(original, arguments,
                                                                                  keywords);
    }
    if (scriptStart.debugger.meet != nullptr) {
        meetDebugger(false);
    }
    if (isScriptDebugged() && pythonRank != nullptr) {
        pythonRank->stops.onBreakpointCall();
    }
    return python.retained(python.none);
}

} // namespace

void expectScript(std::uint32_t noted, EarlyDebugger debugger) {
    python.find();
    if (!python.present) {
        return;
    }
    FrameReader::noteStartDirectory();
    scriptStart.debugger = debugger;
    scriptStart.fromFirstLine = (noted & trace::kPythonFromStart) != 0;
    scriptStart.awaitsInterpreter =
        (noted & trace::kDebugsPython) != 0 && python.layout.minor != 0 && python.findForDebugging();
}

void onSignalAction() {
    if (scriptStart.awaitsInterpreter && python.isLockedByThread()) {
        scriptStart.awaitsInterpreter = false;
        python.addAuditHook(onEventBeforeInit, nullptr);
    }
}

bool isScriptDebugged() {
    return rank.owner || scriptStart.met;
}

bool endScriptStart() {
    scriptStart.begun = true;
    scriptStart.awaitsInterpreter = false;
    return std::exchange(scriptStart.met, false);
}

void replaceBreakpointHook() {
    constexpr int kTupleAndKeywords = 3;
    static constinit PythonMethod method{"breakpointhook",
                                         [](void* original, void* const* arguments, ssize_t keywords) {
                                             return onBreakpointCall(
                                                 original, fromWord<PythonObject>(toWord(arguments)),
                                                 fromWord<PythonObject>(keywords));
                                         },
                                         kTupleAndKeywords};
    const PythonScope scope;
    PythonObject original = python.ofSys("__breakpointhook__");
    PythonObject module = python.item(python.ofSys("modules"), "sys");
    if (original != nullptr && module != nullptr && python.ofSys("breakpointhook") == original) {
        scriptStart.hookingProcess = kernel(SYS_getpid);
        python.release(python.callMethod(module, "__setattr__", "sN", "breakpointhook",
                                         python.newFunction(&method, original, nullptr)));
    }
}

} // namespace stopline::preload
