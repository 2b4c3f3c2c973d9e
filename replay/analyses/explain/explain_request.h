#pragma once

#include <QString>

#include <chrono>

namespace stopline::replay {

/// The user's arguments for one run of `explain`.
struct ExplainRequest {
    std::chrono::milliseconds budget = std::chrono::minutes(2);
    QString output = {}; ///< A part of a printed line, which ends with or before the wrong number.
    QString values = {}; ///< The values to compare with the good run, as "SECTION at FILE:LINE".
    /// If it is true, the search only tests whether the job repeats itself, and moves no rank.
    bool onlyEndless = false;
};

} // namespace stopline::replay
