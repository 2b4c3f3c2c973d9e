// A Python rank that hangs in `finally`, `except` or `__exit__`.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/analyses/explain/plans/omissions.h"

namespace stopline::replay {

/// If the rank stands in its unexpected call because of an exception that the waiting rank does not have,
/// this adds that exception as a fact and its `raise` as a lead. It returns true in that case.
Task<bool> followPythonException(Inquest& inquest, Omission omission);

} // namespace stopline::replay
