// What the bits of a handle tell without asking MPI, which could crash on an invalid one.
#pragma once

#include "tracelib/preload/features/checks/checks.h"

namespace stopline::preload {

/// Returns true for null handles too.
[[nodiscard]] bool isPredefinedHandle(HandleKind kind, HandleKey handle);
/// Returns false only if the value is certainly no handle of this kind.
[[nodiscard]] bool mayBeHandle(HandleKind kind, HandleKey handle);

} // namespace stopline::preload
