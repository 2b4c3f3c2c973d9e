// Causes that several symptoms share.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

/// An experiment without its change, and its evaluation.
struct Cure {
    experiment::Request request;
    /// Completes "rank N ..." if the symptom is gone; otherwise it is empty.
    std::function<QString(const experiment::Trial&)> judge;
};

/// Use it for a trail that ends in a constant or in unset memory. It adds a first lead if a branch has
/// skipped an assignment that cures the symptom. `use` is the statement that reads the value.
Task<> testSkippedAssignments(Inquest& inquest, const Trail& trail, const Cure& cure,
                              const explain::Step& use);
/// Searches for memory errors, and with threads for data races. Those on the way to the symptom come before
/// the earlier leads, and after a crash so does any damage to memory.
Task<> searchCorruption(Inquest& inquest, bool hasCrashed);
/// Returns true if two calls do not fit each other, and either can be the wrong one.
[[nodiscard]] bool isDisagreement(const Finding& finding);
explain::Verdict& addFinding(Inquest& inquest, const Finding& finding, bool isTied = true);

} // namespace stopline::replay
