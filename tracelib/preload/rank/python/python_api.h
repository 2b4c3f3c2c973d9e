// The functions of a Python interpreter in this process. The library is not linked with Python.
#pragma once

#include "tracelib/format/control/python_control.h"
#include "tracelib/preload/base/kernel.h"

#include <sys/types.h>

namespace stopline::preload {

/// PyMethodDef of a function that takes an array of arguments.
struct PythonMethod {
    const char* name;
    void* (*function)(void* self, void* const* arguments, ssize_t count);
    int flags = 0x80;
    const char* documentation = nullptr;
};

/// The table of those functions. The process has one instance, `python`, which is usable only if `present` is
/// set.
struct PythonApi {
    using Object = void*;
    using Evaluator = Object (*)(void* threadState, void* frame, int throws);

    /// Looks the functions up. `present` stays false if one is missing.
    void find();
    /// Looks up the second group of functions, for a known layout.
    [[nodiscard]] bool findForDebugging();
    [[nodiscard]] Object retained(Object object) const {
        retain(object);
        return object;
    }
    /// Returns true if the calling thread has the interpreter's lock.
    [[nodiscard]] bool isLockedByThread() const {
        return present && runningThread != nullptr && runningThread() != nullptr &&
               runningThread() == threadState();
    }

    bool present;
    Word codeBegin; ///< `codeBegin` and `codeEnd` enclose the interpreter's code.
    Word codeEnd;
    trace::PythonLayout layout; ///< `minor` is 0 if the interpreter's structures are unknown.
    int (*isInitialized)();
    void* (*threadState)();
    int (*lock)();
    void (*unlock)(int);
    void* (*runningThread)();
    void* (*yieldLock)();
    void (*retakeLock)(void* threadState);
    Object (*currentFrame)();
    int (*lineNumber)(Object);
    Object (*codeOf)(Object);
    int (*lineOfInstruction)(Object code, int);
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
    const char* (*version)();

    Object none;
    Object* keyboardInterrupt;
    void (*retain)(Object);
    void* (*allocate)(std::size_t);
    Object (*build)(const char* format, ...);
    Object (*call)(Object, const char* format, ...);
    Object (*callMethod)(Object, const char* name, const char* format, ...);
    Object (*newFunction)(PythonMethod*, Object, Object);
    Object (*item)(Object dictionary, const char*);
    Object (*next)(Object);
    Object (*ofSys)(const char*);
    Object (*run)(const char*, int start, Object globals, Object locals, void* flags);
    int (*addPendingCall)(int (*)(void*), void*);
    void* (*mainInterpreter)();
    void* (*firstThread)(void*);
    void* (*nextThread)(void*);
    // These are used before Python 3.12.
    int (*setTracer)(void* threadState, int (*)(Object, Object, int, Object), Object);
    Evaluator evaluateFrame;
    Evaluator (*evaluatorOf)(void* interpreter);
    void (*setEvaluator)(void* interpreter, Evaluator);
    // These are null before Python 3.10.
    int (*disableCollector)();
    int (*enableCollector)();
};
extern PythonApi python;

/// Holds the interpreter's lock, and keeps a pending exception, for one scope. The thread must hold no lock
/// of the checks.
class PythonScope {
  public:
    /// Returns false in a thread that Python does not know.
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
