#pragma once

#include "gdbmi/base/tasks/task.h"

namespace stopline::app {

class Context;

/// Prepares a verb that prints values. The threads of a past process may have raced in another way than they
/// did live, so it waits for their verification. It warns if that has no result.
Task<> checkForRaces(Context& c);

} // namespace stopline::app
