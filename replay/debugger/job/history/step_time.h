#pragma once

#include "replay/debugger/job/history/stored_history.h"

#include <chrono>

namespace stopline::replay {

struct StepTime {
    std::chrono::milliseconds end{0}; ///< It counts from the job's start.
    QString text;                     ///< These sentences say which loop was counted.
};

/// Without a process there are no stacks, so the steps are those of the rank's main cycle of MPI calls. It
/// reads the whole trace. An error is a sentence without its full stop.
[[nodiscard]] Result<StepTime> timeOfStep(const QString& recording, const StoredHistory& history, int rank,
                                          std::uint32_t step);

} // namespace stopline::replay
