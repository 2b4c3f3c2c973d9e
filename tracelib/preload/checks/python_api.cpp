#include "tracelib/preload/checks/python_api.h"

#include "tracelib/preload/checks/memory.h"

#include <cerrno>
#include <dlfcn.h>

namespace stopline::preload {

constinit PythonApi python{};

namespace {

/// Looks symbols up until one is missing.
struct SymbolFinder {
    template <typename Symbol>
    void operator()(Symbol& symbol, const char* name) {
        symbol = complete ? reinterpret_cast<Symbol>(dlsym(RTLD_DEFAULT, name)) : nullptr;
        if (complete && symbol == nullptr) {
            dlerror();
            complete = false;
        }
    }

    bool complete = true;
};

} // namespace

void PythonApi::find() {
    SymbolFinder need;
    need(isInitialized, "Py_IsInitialized");
    need(threadState, "PyGILState_GetThisThreadState");
    need(lock, "PyGILState_Ensure");
    need(unlock, "PyGILState_Release");
    need(currentFrame, "PyEval_GetFrame");
    need(callerOf, "PyFrame_GetBack");
    need(lineNumber, "PyFrame_GetLineNumber");
    need(codeOf, "PyFrame_GetCode");
    need(intern, "PyUnicode_InternFromString");
    need(attribute, "PyObject_GetAttr");
    need(namedAttribute, "PyObject_GetAttrString");
    need(text, "PyObject_Str");
    need(utf8, "PyUnicode_AsUTF8AndSize");
    need(integer, "PyLong_AsLong");
    need(tupleItem, "PyTuple_GetItem");
    need(release, "Py_DecRef");
    need(fetchError, "PyErr_Fetch");
    need(restoreError, "PyErr_Restore");
    need(addAuditHook, "PySys_AddAuditHook");
    need(getBuffer, "PyObject_GetBuffer");
    need(releaseBuffer, "PyBuffer_Release");
    need(version, "Py_GetVersion");
    if (!need.complete) {
        return;
    }
    const LoadedModule interpreter = moduleAt(toWord(currentFrame));
    for (const ElfW(Phdr) & segment : interpreter.segments) {
        if (segment.p_type == PT_LOAD && (segment.p_flags & PF_X) != 0) {
            codeBegin = interpreter.base + Word(segment.p_vaddr);
            codeEnd = codeBegin + Word(segment.p_memsz);
        }
    }
    present = true;
}

bool PythonApi::findForDebugging(std::uint64_t minor) {
    SymbolFinder need;
    need(none, "_Py_NoneStruct");
    need(keyboardInterrupt, "PyExc_KeyboardInterrupt");
    need(retain, "Py_IncRef");
    need(allocate, "PyMem_Malloc");
    need(build, "Py_BuildValue");
    need(call, "PyObject_CallFunction");
    need(callMethod, "PyObject_CallMethod");
    need(newFunction, "PyCFunction_NewEx");
    need(item, "PyDict_GetItemString");
    need(next, "PyIter_Next");
    need(ofSys, "PySys_GetObject");
    need(run, "PyRun_StringFlags");
    need(lineOfInstruction, "PyCode_Addr2Line");
    need(addPendingCall, "Py_AddPendingCall");
    need(mainInterpreter, "PyInterpreterState_Main");
    need(firstThread, "PyInterpreterState_ThreadHead");
    need(nextThread, "PyThreadState_Next");
    if (minor < 12) {
        need(setTracer, "_PyEval_SetTrace");
        need(evaluateFrame, "_PyEval_EvalFrameDefault");
        need(evaluatorOf, "_PyInterpreterState_GetEvalFrameFunc");
        need(setEvaluator, "_PyInterpreterState_SetEvalFrameFunc");
    }
    if (minor >= 10) {
        need(disableCollector, "PyGC_Disable");
        need(enableCollector, "PyGC_Enable");
    }
    return need.complete;
}

PythonScope::PythonScope() : m_savedErrno(errno), m_state(python.lock()) {
    python.fetchError(&m_error[0], &m_error[1], &m_error[2]);
}

PythonScope::~PythonScope() {
    python.restoreError(m_error[0], m_error[1], m_error[2]);
    python.unlock(m_state);
    errno = m_savedErrno;
}

} // namespace stopline::preload
