// The change of a distributed array within one time step.
#pragma once

#include "replay/debugger/session/inspect/array_placement.h"
#include "replay/debugger/session/steps/time_steps.h"

namespace stopline::replay {

struct ChangedCell {
    RankId rank{0};
    qint64 element = 0; ///< This is its index in the rank's slice.
    QString name = {};  ///< It is valid on that rank, as in "u[20]".
    double before = 0;
    double after = 0;
    double isolation = 0; ///< See isolationOf().

    /// It is zero between two NaNs.
    [[nodiscard]] double change() const;
};

struct StepChange {
    WholeArrayPtr array; ///< It has the differences, and no valid addresses.
    StepNumber step = 0;
    bool isUnfinished = false; ///< The step has no end yet, so the change reaches up to the ranks' places.
    /// The largest change comes first, and one to or from NaN before all others. Ghost cells are left out.
    std::vector<ChangedCell> largest = {};
    /// The changes of these cells differ most from those of their neighbours, the first one most.
    std::vector<ChangedCell> isolated = {};

    /// Returns true if the isolated cells include one that is not among the largest.
    [[nodiscard]] bool hasOtherIsolated() const;
    /// Returns "within time step 137".
    [[nodiscard]] QString text() const;
};

/// Replays the step in which `shown` stands, or else the one at whose end it stands. `whole` gives the
/// placement of `expression`. Its ranks do not move.
Task<StepChange> findStepChange(RankPast::Access session, RankId shown, WholeArrayPtr whole,
                                QString expression);

/// Removes the clause `change` from the text of `whole-array`, and returns true if it was there.
[[nodiscard]] bool takeChangeClause(QString& text);

/// Puts `subscripts` in place of the ranges of a slice, and appends the others.
[[nodiscard]] QString withSubscripts(const QString& slice, QStringList subscripts, bool isFortran,
                                     bool isPython);

} // namespace stopline::replay
