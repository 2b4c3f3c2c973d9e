#pragma once

namespace stopline::processor {

/// Whether the thread's flags show an invalid operation, a division by zero or an overflow. The caller traces
/// the thread, and has stopped it.
[[nodiscard]] bool hasRaisedFloatException(int thread);

} // namespace stopline::processor
