#pragma once

#include "replay/debugger/job/history/history_options.h"
#include "replay/debugger/job/history/stored_history.h"

#include <chrono>
#include <functional>

namespace stopline::replay {

struct StepTime {
    std::chrono::milliseconds end{0}; ///< It counts from the job's start.
    QString text;                     ///< This sentence says which loop was counted.
};

struct StepTimeSearch {
    QString recording;
    int rank = 0;
    ExtractionOptions options;
    QString folder; ///< It takes the temporary parts.
    std::function<void(const QString&)> say;
};

/// Finds the end of ExtractionOptions::step. Another Stopline extracts and opens one interval between two
/// sets at a time, and reads the program's counter there. An error is a sentence without its full stop.
[[nodiscard]] Result<StepTime> timeOfStep(const StoredHistory& history, const StepTimeSearch& search);

} // namespace stopline::replay
