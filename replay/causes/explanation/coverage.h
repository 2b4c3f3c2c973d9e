#pragma once

#include "tracelib/format/types.h"

#include <QStringList>

#include <vector>

namespace stopline::explain {

/// How far a search without a result has got. The answer's text about it is made from this alone.
struct Coverage {
    struct Gap {
        QString reason;
        QVector<RankId> ranks = {}; ///< empty: it concerns no particular rank
    };
    QString subject;               ///< that it has looked for: "a NaN in the job's text files"
    QVector<RankId> complete = {}; ///< the ranks without a gap, if the search goes by rank
    std::vector<Gap> gaps = {};

    /// Merges the ranks that have the same reason.
    void addGap(RankId rank, const QString& reason);
    /// Empty if nothing is ruled out.
    [[nodiscard]] QString ruledOutText() const;
    /// Empty without gaps.
    [[nodiscard]] QString gapText() const;
};

} // namespace stopline::explain
