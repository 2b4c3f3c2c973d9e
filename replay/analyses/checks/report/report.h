#pragma once

#include "replay/analyses/checks/findings/finding.h"

namespace stopline::replay {

/// The result of `stopline check`, or of a job that a flight recorder has saved.
struct CheckReport {
    QStringList command;
    const Timeline* timeline = nullptr;
    std::vector<Finding> findings;
    std::size_t suppressed = 0;
    QStringList idleRules; ///< The suppressions that match no finding.
    QStringList usedRules; ///< The other suppressions.
    QStringList unchecked; ///< The unchecked features that the program has used.
    QString program;       ///< Its path, for findings without any other place.
    QString recording;     ///< It is empty if the recording was not kept.
    QString output;        ///< Both output streams of the program.
    /// The stack of each rank, outermost frame first. It is empty unless the job ended early.
    std::vector<std::vector<FindingSource>> stacks;
    QString savedRanks;    ///< Their restored stacks and variables; empty in a check.
    QString circumstances; ///< The date, the run time and the time step; empty in a check.
    QString variables;     ///< The variables of the most important saved rank.
};

/// Returns a page that needs no other file and no script.
[[nodiscard]] QByteArray htmlReport(const CheckReport& report);
/// Returns the report in SARIF 2.1.0.
[[nodiscard]] QByteArray sarifReport(const CheckReport& report);

} // namespace stopline::replay
