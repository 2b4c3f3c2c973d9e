#pragma once

#include "replay/analyses/checks/findings/finding.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Sets the stopline just before a finding. Returns false if it has no place in the recording.
bool setStoplineBefore(replay::Uses<replay::RecordingApi, replay::StoplineApi> session,
                       const replay::Finding& finding);

} // namespace stopline::app
