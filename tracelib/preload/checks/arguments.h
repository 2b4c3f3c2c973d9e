// Checks of a call's arguments that need nothing but the call.
#pragma once

#include "tracelib/preload/checks/reporter.h"

namespace stopline::preload {

/// Reports the first invalid argument. False if there is one: nothing else about the call can be trusted
/// then.
bool checkArguments(const CheckedCall& call, Reporter& reporter);
/// Index of the call's reduction operation in trace::operationNames().
std::uint8_t operationOf(const CheckedCall& call);
/// Looks up the predefined operations. MPI must be loaded.
void findOperations();

} // namespace stopline::preload
