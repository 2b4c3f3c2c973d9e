// The debugging of a rank that runs a Python interpreter, as the rest of the library sees it.
#pragma once

#include "tracelib/format/functions.h"
#include "tracelib/format/types.h"

namespace stopline::preload {

class PythonRank;
/// It is null unless the rank runs a supported interpreter.
extern PythonRank* pythonRank;

/// Call it when the process becomes the rank.
void startPython();
/// Call it when this process has been forked from a checkpoint. Safe in a signal handler.
void enterPythonPast(bool isProbe);

/// Tells the Python support that a traced call is in progress. It lives on the stack of the call's entry
/// point.
class PythonCall {
  public:
    PythonCall() {
        if (pythonRank != nullptr) [[unlikely]] {
            enter();
        }
    }
    ~PythonCall() {
        if (pythonRank != nullptr) [[unlikely]] {
            leave();
        }
    }
    PythonCall(const PythonCall&) = delete;
    PythonCall& operator=(const PythonCall&) = delete;

    [[nodiscard]] static CodeAddress site(CodeAddress native, trace::FunctionId function) {
        return pythonRank == nullptr ? native : siteInScript(native, function);
    }

  private:
    static void enter();
    static void leave();
    static CodeAddress siteInScript(CodeAddress native, trace::FunctionId function);
};

} // namespace stopline::preload
