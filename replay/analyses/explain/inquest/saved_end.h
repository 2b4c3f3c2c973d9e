// The end of a run whose ranks come from images.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

/// Gives the ranks of a long history a past before its end, which includes the start of a blow-up of the
/// logged reductions. Without such a history, it does nothing.
Task<> replayEndOfHistory(Inquest& inquest);

/// Returns true if the job has failed only after the saved time. The explanation then says so, because the
/// places of the ranks have nothing to do with the failure.
bool refuseEarlyEnd(Inquest& inquest);

} // namespace stopline::replay
