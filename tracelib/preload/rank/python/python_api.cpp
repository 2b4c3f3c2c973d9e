#include "tracelib/preload/rank/python/python_api.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/own_lookup.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <dlfcn.h>

namespace stopline::preload {

constinit PythonApi python{};

namespace {

using trace::PythonLayout;
constexpr std::uint64_t kNoOffset = PythonLayout::kNone;
// clang-format off
constexpr PythonLayout kLayouts[] = {
    { 9, 24, 56, kNoOffset, 32, 24, 104, kNoOffset, 360, 104, 40,   0},
    {10, 24, 64, kNoOffset, 32, 24,  96, kNoOffset, 352, 104, 40,   0},
    {11, 56, 72,         8, 32, 48,  56,        69,  72, 112, 72, 184},
    {12, 56, 72,         0,  0,  8,  56,        70,  72, 112, 68, 192},
    {13, 72, 88, kNoOffset,  0,  8,  56,        70,  72, 112, 68, 200},
    {14, 72, 88, kNoOffset,  0,  8,  56,        74,  80, 112, 68, 208},
    {15, 72, 112, kNoOffset,  0,  8,  56,        74,  80, 112, 68, 208},
};
// clang-format on

PythonLayout findLayout() {
    const char* version = python.version();
    const auto* layout =
        std::ranges::find(kLayouts, std::strtoull(version + 2, nullptr, 10), &PythonLayout::minor);
    if (version[0] != '3' || layout == std::end(kLayouts)) {
        return {};
    }
    // Builds without the global lock have larger object headers. So had those that list all objects.
    const bool isPlain =
        ownSymbol(RTLD_DEFAULT, layout->minor >= 13 ? "_Py_DecRefShared" : "_Py_ForgetReference") == nullptr;
    return isPlain ? *layout : PythonLayout{};
}

/// Looks symbols up until one is missing.
struct SymbolFinder {
    template <typename Symbol>
    void operator()(Symbol& symbol, const char* name) {
        symbol = complete ? reinterpret_cast<Symbol>(ownSymbol(RTLD_DEFAULT, name)) : nullptr;
        if (complete && symbol == nullptr) {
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
    need(yieldLock, "PyEval_SaveThread");
    need(retakeLock, "PyEval_RestoreThread");
    need(currentFrame, "PyEval_GetFrame");
    need(lineNumber, "PyFrame_GetLineNumber");
    need(codeOf, "PyFrame_GetCode");
    need(lineOfInstruction, "PyCode_Addr2Line");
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
    for (const char* name :
         {"PyThreadState_GetUnchecked", "_PyThreadState_UncheckedGet"}) { // since and before 3.13
        if (runningThread == nullptr) {
            SymbolFinder()(runningThread, name);
        }
    }
    layout = findLayout();
    present = true;
}

bool PythonApi::findForDebugging() {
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
    need(addPendingCall, "Py_AddPendingCall");
    need(mainInterpreter, "PyInterpreterState_Main");
    need(firstThread, "PyInterpreterState_ThreadHead");
    need(nextThread, "PyThreadState_Next");
    if (layout.minor < 12) {
        need(setTracer, "_PyEval_SetTrace");
        need(evaluateFrame, "_PyEval_EvalFrameDefault");
        need(evaluatorOf, "_PyInterpreterState_GetEvalFrameFunc");
        need(setEvaluator, "_PyInterpreterState_SetEvalFrameFunc");
    }
    if (layout.minor >= 10) {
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
