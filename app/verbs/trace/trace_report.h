#pragma once

#include "app/dispatch/context.h"
#include "replay/model/coverage/coverage.h"

namespace stopline::app {

/// Returns the coverage of an analysis of the session's events.
[[nodiscard]] replay::Coverage coverageOfEvents(const Context& c);

/// Ends the list of such an analysis with its coverage. `claim` is the answer if the list `isEmpty`.
void reportCoverageOfEvents(Context& c, bool isEmpty, const QString& claim);

} // namespace stopline::app
