#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Prints the origin chain from link `first` on, with its operands and notes, and puts them into the data.
void printOriginChain(Context& c, qsizetype first);

} // namespace stopline::app
