#pragma once

#include "replay/findings/finding.h"
#include "replay/session/session.h"

namespace stopline::app {

/// Sets the stopline just before a finding. False if it has no place in the recording.
bool setStoplineBefore(replay::Session& session, const replay::Finding& finding);

} // namespace stopline::app
