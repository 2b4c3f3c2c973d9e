#pragma once

#include "app/script/verb_context.h"
#include "replay/findings/finding.h"

namespace stopline::app {

Status findingsVerb(const VerbContext& context);
Status suppressVerb(const VerbContext& context);
/// Sets the stopline just before a finding. False if it has no place in the recording.
bool setStoplineBefore(replay::Session& session, const replay::Finding& finding);

} // namespace stopline::app
