// Finds the user's call site for a call that has come through MPI's Fortran layer.
#pragma once

#include "tracelib/format/types.h"
#include "tracelib/preload/base/thread_state.h"

#include <cstdint>

namespace stopline::preload {

/// Records that the program has used this Fortran entry point of MPI.
void noteFortranLayer(const void* function);

/// Returns true if the code is in a library that has Fortran entry points of MPI, of which the program has
/// used one.
[[nodiscard]] bool isFortranLayerCode(const void* address);

/// Returns the place from which the user's code has called, past MPI's Fortran layer if the call came through
/// one.
CodeAddress callSiteOfFortran(std::uintptr_t returnAddress);
inline CodeAddress callSite(const void* returnAddress) {
    const auto address = reinterpret_cast<std::uintptr_t>(returnAddress);
    return thread.fortranCaller == 0 ? CodeAddress{address} : callSiteOfFortran(address);
}

} // namespace stopline::preload
