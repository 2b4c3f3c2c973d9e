// Checks of a call's arguments that need nothing but the call.
#pragma once

#include "tracelib/preload/features/checks/handle_table.h"
#include "tracelib/preload/features/checks/place_log.h"

namespace stopline::preload {

/// Reports the first invalid argument. Returns false if there is one: nothing else about the call can be
/// trusted then.
bool checkArguments(const CheckedCall& call, Reporter& reporter, HandleTable& handles);
/// Checks that the arrays of statuses, requests, counts and displacements are long enough. The arguments must
/// be valid.
void checkArrays(const CheckedCall& call, PlaceLog& places);
/// Returns the index of the call's reduction operation in trace::operationNames().
std::uint8_t operationOf(const LoggedCall& call);
/// Looks up the predefined operations. MPI must be loaded.
void findOperations();

} // namespace stopline::preload
