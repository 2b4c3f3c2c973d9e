#pragma once

#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::replay {

/// Returns the stack of a recorded call: at once from the check records, or else from a replay up to the
/// call.
Task<CallStack> readCallStack(Uses<RecordingApi, SearchApi, FindingApi> session, CallRef call);

} // namespace stopline::replay
