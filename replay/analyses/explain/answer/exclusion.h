#pragma once

#include "replay/model/coverage/coverage.h"

namespace stopline::explain {

/// A search without a result. The answer's text about it is made from this alone.
struct Exclusion {
    QString subject; ///< The subject of the search, such as "a NaN in the job's text files".
    replay::Coverage coverage;

    /// The result is empty if nothing is ruled out.
    [[nodiscard]] QString ruledOutText() const;
    /// The result is empty without gaps.
    [[nodiscard]] QString gapText() const;
};

} // namespace stopline::explain
