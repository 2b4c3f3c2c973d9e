// The debugging of a rank that runs a Python interpreter, as the rest of the library sees it.
#pragma once

#include "tracelib/format/functions.h"
#include "tracelib/format/types.h"

namespace stopline::preload {

class PythonRank;
/// Null unless the rank runs a supported interpreter.
extern PythonRank* pythonRank;

/// Call it when the process becomes the rank.
void startPython();
/// This process has been forked from a checkpoint. Safe in a signal handler.
void enterPythonPast(bool isProbe);

/// Lives as long as the entry point of a traced call.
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
