#include "tracelib/preload/checks/python_api.h"

#include "tracelib/preload/checks/memory.h"

#include <cerrno>
#include <dlfcn.h>

namespace stopline::preload {

constinit PythonApi python{};

void PythonApi::find() {
    bool complete = true;
    const auto need = [&complete]<typename Function>(Function& function, const char* name) {
        function = complete ? reinterpret_cast<Function>(dlsym(RTLD_DEFAULT, name)) : nullptr;
        complete = function != nullptr;
    };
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
    if (!complete) {
        dlerror();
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

PythonScope::PythonScope() : m_savedErrno(errno), m_state(python.lock()) {
    python.fetchError(&m_error[0], &m_error[1], &m_error[2]);
}

PythonScope::~PythonScope() {
    python.restoreError(m_error[0], m_error[1], m_error[2]);
    python.unlock(m_state);
    errno = m_savedErrno;
}

} // namespace stopline::preload
