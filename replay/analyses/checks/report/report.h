#pragma once

#include "replay/analyses/checks/findings/finding.h"

namespace stopline::replay {

/// The result of `stopline check`, or of a job that a flight recorder has saved.
struct CheckReport {
    QStringList command;
    const Timeline* timeline = nullptr;
    std::vector<Finding> findings;
    std::size_t suppressed = 0;
    QStringList unchecked; ///< features that the program has used
    QString program;       ///< its path, for findings without any other place
    QString recording;     ///< empty: it was not kept
    QString output;        ///< of the program, both streams
    /// By rank, outermost frame first. Empty unless the job ended early.
    std::vector<std::vector<FindingSource>> stacks;
    QString savedRanks;    ///< their restored stacks and variables; empty in a check
    QString circumstances; ///< the date, the run time and the time step; empty in a check
    QString variables;     ///< of the most important saved rank
};

/// A page that needs no other file and no script.
[[nodiscard]] QByteArray htmlReport(const CheckReport& report);
/// SARIF 2.1.0.
[[nodiscard]] QByteArray sarifReport(const CheckReport& report);

} // namespace stopline::replay
