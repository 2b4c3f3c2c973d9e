#pragma once

#include <QString>

#include <chrono>

namespace stopline::replay {

struct ExplainRequest {
    std::chrono::milliseconds budget = std::chrono::minutes(2);
    QString output = {};      ///< a part of a printed line, which ends with or before the wrong number
    QString values = {};      ///< "SECTION at FILE:LINE", to compare with the good run
    bool onlyEndless = false; ///< it only tests whether the job repeats itself, and moves no rank
};

} // namespace stopline::replay
