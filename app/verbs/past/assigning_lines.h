// A hint for a value that was written before the saved time of a flight recording.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Prints the source lines that assign to a variable of this name. It prints nothing for other expressions.
Task<> printAssigningLines(Context& c, RankId rank, QString expression);

} // namespace stopline::app
