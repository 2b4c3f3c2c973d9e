// Attribute keys that are created in Fortran. MPI's Fortran layers bypass the wrappers of AttributeCallbacks,
// so a replay does not run the callbacks of these keys.
#pragma once

namespace stopline::preload {

/// True if the MPI function with this name may have run such a callback in the live rank.
[[nodiscard]] bool mayRunFortranCallback(const char* function);

} // namespace stopline::preload
