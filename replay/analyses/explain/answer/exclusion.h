#pragma once

#include "replay/model/coverage/coverage.h"

namespace stopline::explain {

/// A search without a result. The answer's text about it is made from this alone.
struct Exclusion {
    QString subject; ///< that it has looked for: "a NaN in the job's text files"
    replay::Coverage coverage;

    /// Empty if nothing is ruled out.
    [[nodiscard]] QString ruledOutText() const;
    /// Empty without gaps.
    [[nodiscard]] QString gapText() const;
};

} // namespace stopline::explain
