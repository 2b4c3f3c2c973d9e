// Tells MPI's definitions from functions of the program that have the same names.
#pragma once

#include "tracelib/preload/base/dynamic_module.h"

namespace stopline::preload {

/// Returns true for a name in C or Fortran that starts as MPI's do, with or without the P of the profiling
/// names. It calls no function, because sanitizers come here before they can serve one.
[[nodiscard]] constexpr bool isMpiName(const char* name) {
    const auto is = [&name](int index, char lower) { return (name[index] | ('a' ^ 'A')) == lower; };
    name += is(0, 'p') || name[0] == 'o' ? 1 : 0;
    return is(0, 'm') && is(1, 'p') && is(2, 'i') && (name[3] == '_' || (is(3, 'r') && name[4] == '_'));
}

/// Fortran compilers write a name in one case.
[[nodiscard]] bool isFortranName(std::string_view name);

/// The module must define the name. Returns true if the module is MPI's library, one of its Fortran layers,
/// or a layer in front of them that has the profiling name too.
[[nodiscard]] bool belongsToMpi(const DynamicModule& module, std::string_view name);

/// Returns MPI's first definition of a name outside this library, also in modules that were loaded with
/// RTLD_LOCAL. Its module then stays loaded. Returns null if there is none.
[[nodiscard]] void* findInMpiModules(const char* name);

/// Returns the address of the next definition of a symbol after ours, or null if there is none.
void* nextDefinition(const char* name);
/// Returns true for the libraries of MPI and of its helpers, and for this one.
bool isMpisOwn(const char* path);
/// Returns false for code of MPI and of this library.
bool isProgramCode(const void* address);

} // namespace stopline::preload
