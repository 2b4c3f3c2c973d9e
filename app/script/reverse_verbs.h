#pragma once

#include "app/script/verb_context.h"

namespace stopline::app {

/// Reverse execution, origin, payload and goto-output. Nothing if the line has another verb.
std::optional<Status> performReverseVerb(const VerbContext& context);

} // namespace stopline::app
