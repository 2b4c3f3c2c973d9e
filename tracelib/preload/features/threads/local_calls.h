// Workers often ask for their rank, also where MPI allows calls from one thread only. Such a call needs no
// turn. Its results are a value in the thread's own stream.
#pragma once

#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// Returns true for a local function that has only plain outputs.
bool isPlainQuery(const CallSpec& spec);
/// Call it in a replay. Returns false if the log lacks the call.
bool replayQuery(const LoggedCall& call, Word& result);
/// Call it after MPI has answered.
void logQuery(const LoggedCall& call, Word result);

} // namespace stopline::preload
