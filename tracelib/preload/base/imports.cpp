#include "tracelib/preload/base/imports.h"

#include <cstring>

namespace stopline::preload {

bool isMpi4py(const LoadedModule& module) {
    return std::strstr(module.path, "/mpi4py/MPI.") != nullptr;
}

void redirectImports(const LoadedModule& module, void* (*replacementOf)(std::string_view symbol)) {
    const DynamicModule dynamic(module);
    dynamic.changeImports([&](const Symbol& symbol, Word address) {
        void* const function = replacementOf(dynamic.nameOf(symbol));
        return function != nullptr ? toWord(function) : address;
    });
}

} // namespace stopline::preload
