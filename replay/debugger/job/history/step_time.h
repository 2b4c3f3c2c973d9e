#pragma once

#include "replay/debugger/job/history/history_options.h"
#include "replay/debugger/job/history/stored_history.h"

#include <chrono>
#include <functional>
#include <vector>

namespace stopline::replay {

struct StepTime {
    // The step has ended between these two times, which count from the job's start.
    std::int64_t earliestEndNs = INT64_MAX;
    std::chrono::milliseconds end{0};
    /// By rank, this is the last event that does not depend on the first call after the step. It is empty if
    /// the history has no such call.
    std::vector<std::uint64_t> frontier = {};
    QString text = {}; ///< This sentence says which loop was counted.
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
