#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Analyses the recording, with progress.
Task<> updateFindings(Context& c, replay::FindingApi& monitor);

} // namespace stopline::app
