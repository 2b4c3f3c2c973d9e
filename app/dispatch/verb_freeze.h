#pragma once

#include <atomic>

namespace stopline::app {

/// It is set, possibly by a signal handler, when Stopline is told to end. From then on no verb starts, goes
/// on or finishes.
inline std::atomic<bool> verbsAreFrozen{false};

} // namespace stopline::app
