// Passes the program's modules to the features that log something about them.
#pragma once

namespace stopline::preload {

/// Call it in the main thread, once inputs are logged or replayed.
void followNewModules();

} // namespace stopline::preload
