// The verb that lets a command go on in a long history.
#pragma once

#include "app/dispatch/context.h"
#include "replay/protocol/mark.h"

namespace stopline::app {

/// Leaves the time before the rank's span for `extract`, if a long history has any. `unwritten` is the cell
/// if the list of its writes is empty.
void offerEarlierWrites(Context& c, RankId rank, std::optional<seek::Cell> unwritten);

void addExtractVerb(Registry& registry);

} // namespace stopline::app
