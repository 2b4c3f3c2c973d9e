// Changes the functions that a loaded module calls. The interpreter comes before a preloaded library in the
// search order, so its functions cannot be interposed.
#pragma once

#include "tracelib/preload/base/dynamic_module.h"

#include <string_view>

namespace stopline::preload {

[[nodiscard]] bool isMpi4py(const LoadedModule& module);
/// `replacementOf` returns null for a symbol that stays.
void redirectImports(const LoadedModule& module, void* (*replacementOf)(std::string_view symbol));

} // namespace stopline::preload
