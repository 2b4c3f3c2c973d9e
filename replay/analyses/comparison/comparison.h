// Finds the causally first difference between a good run and a bad one.
//
// The ranks of the bad run are stepped through in the order of their clocks, and a receive waits for its
// send. Each operation is paired with one of the good run. Only operations in flight are kept, so the time is
// linear and the memory does not depend on the length of the runs.
#pragma once

#include "replay/analyses/comparison/report.h"

namespace stopline::compare {

/// This callback often gets a percentage. It may throw to cancel the comparison.
using Progress = std::function<void(int percent)>;

/// `second` is another good run, from which the noise is learned; it may be null. The file names in the
/// options are not used. Throws CompareError.
[[nodiscard]] Report compareRuns(RunSource& good, RunSource* second, RunSource& bad, const Options& options,
                                 const Progress& progress);
/// Does the same with the recordings that the options name.
[[nodiscard]] Report compareWithReference(RunSource& bad, const Options& options, const Progress& progress);

} // namespace stopline::compare
