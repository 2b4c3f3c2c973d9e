#pragma once

namespace stopline::replay {
class RecordingJob;
}

namespace stopline::app {

/// Returns true if no agent has started some rank of the job, at least so far. Under --each-job that rank
/// runs without Stopline, so its calls are missing and the other ranks cannot be judged.
[[nodiscard]] bool hasPlainRanks(const replay::RecordingJob& job);

} // namespace stopline::app
