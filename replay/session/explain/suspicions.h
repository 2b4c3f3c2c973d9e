// Causes that several symptoms share.
#pragma once

#include "replay/session/explain/trail.h"

namespace stopline::replay {

/// An experiment without its change, and its evaluation.
struct Cure {
    experiment::Request request;
    /// Completes "rank N ..." if the symptom is gone; otherwise it is empty.
    std::function<QString(const experiment::Trial&)> judge;
};

/// For a trail that ends in a constant or in unset memory. It adds a confirmed verdict with the steps of
/// `lead` if a branch has skipped an assignment that cures the symptom.
Task<> testSkippedAssignments(Inquest& inquest, const Trail& trail, const Cure& cure,
                              const explain::Verdict& lead);
/// Searches for memory errors, and with threads for data races. Those at a line of an earlier lead come
/// before it, and so do all with `areLikely`.
Task<> searchCorruption(Inquest& inquest, bool areLikely);
explain::Verdict& addFinding(Inquest& inquest, const Finding& finding);

} // namespace stopline::replay
