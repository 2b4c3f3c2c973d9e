#pragma once

#include "replay/debugger/session/api/run_reader.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Compares the last shown value of each variable with its value at the stop. A call or MPI may have changed
/// it since, and at the head of a loop the counter may already have the value for the next iteration.
Task<> addValuesOfStop(replay::Uses<replay::InspectorApi> session, replay::CallQuestion question,
                       replay::CallNotes& notes);

} // namespace stopline::app
