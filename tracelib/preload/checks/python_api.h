// The functions of a Python interpreter in this process. The library is not linked with Python.
#pragma once

#include "tracelib/preload/datalog/kernel.h"

#include <sys/types.h>

namespace stopline::preload {

struct PythonApi {
    using Object = void*;

    /// Looks the functions up. `present` stays false if one is missing.
    void find();

    bool present;
    Word codeBegin; ///< of the interpreter
    Word codeEnd;
    int (*isInitialized)();
    void* (*threadState)();
    int (*lock)();
    void (*unlock)(int);
    Object (*currentFrame)();
    Object (*callerOf)(Object);
    int (*lineNumber)(Object);
    Object (*codeOf)(Object);
    Object (*intern)(const char*);
    Object (*attribute)(Object, Object);
    Object (*namedAttribute)(Object, const char*);
    Object (*text)(Object);
    const char* (*utf8)(Object, ssize_t*);
    long (*integer)(Object);
    Object (*tupleItem)(Object, ssize_t);
    void (*release)(Object);
    void (*fetchError)(Object*, Object*, Object*);
    void (*restoreError)(Object, Object, Object);
    int (*addAuditHook)(int (*)(const char*, Object, void*), void*);
    int (*getBuffer)(Object, void*, int);
    void (*releaseBuffer)(void*);
};
extern PythonApi python;

/// Holds the interpreter's lock, and keeps a pending exception. The thread must hold no lock of the checks.
class PythonScope {
  public:
    /// False in a thread that Python does not know.
    [[nodiscard]] static bool possible() {
        return python.present && python.isInitialized() != 0 && python.threadState() != nullptr;
    }
    PythonScope();
    ~PythonScope();
    PythonScope(const PythonScope&) = delete;
    PythonScope& operator=(const PythonScope&) = delete;

  private:
    int m_savedErrno;
    int m_state;
    PythonApi::Object m_error[3] = {};
};

} // namespace stopline::preload
