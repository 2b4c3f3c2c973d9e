#include "tracelib/preload/features/python/script_end.h"

#include "tracelib/preload/features/python/python_rank.h"
#include "tracelib/preload/rank/python/python_api.h"

/// The verifier's replay stops here.
extern "C" __attribute__((noinline, noipa, used)) void stopline_python_ends(void (*function)()) {
    function();
    asm volatile("" ::: "memory");
}

namespace stopline::preload {

void callAtScriptEnd(void (*function)()) {
    static void (*called)() = nullptr;
    static constinit PythonMethod method{"stopline_ends", [](void*, void* const*, ssize_t) {
                                             stopline_python_ends(called);
                                             return python.retained(python.none);
                                         }};
    if (pythonRank == nullptr || !PythonScope::possible()) {
        return;
    }
    called = function;
    const PythonScope scope;
    const PythonApi::Object builtins = python.item(python.ofSys("modules"), "builtins");
    const PythonApi::Object module =
        builtins != nullptr ? python.callMethod(builtins, "__import__", "s", "atexit") : nullptr;
    if (module != nullptr) {
        python.release(
            python.callMethod(module, "register", "N", python.newFunction(&method, nullptr, nullptr)));
        python.release(module);
    }
}

} // namespace stopline::preload
