// The Python frames of a call, since those of the interpreter say nothing to the user.
#pragma once

#include "tracelib/preload/rank/python/python_api.h"

namespace stopline::preload {

/// One Python frame. The texts are valid while the frame runs.
struct ScriptFrame {
    const char* file;
    const char* function;
    int line;
};

struct ScriptStack {
    static constexpr std::size_t kMostFrames = 48;

    /// Takes the interpreter's lock, so the caller must hold no other.
    void read() {
        if (python.layout.minor != 0 && PythonScope::possible()) {
            readFrames();
        }
    }
    /// Appends a frame of a code object, unless it has no source file.
    void add(PythonApi::Object code, int line);

    std::size_t count = 0;
    ScriptFrame frames[kMostFrames]; ///< The innermost frame comes first.

  private:
    void readFrames();
};

[[nodiscard]] inline bool isInterpreterCode(Word address) {
    return python.codeBegin <= address && address < python.codeEnd;
}

/// From now on, `observer` gets each exception that ends the script: "KeyError: 3", and where it was raised.
void watchPythonExceptions(void (*observer)(const char* text, const ScriptStack& stack));

} // namespace stopline::preload
