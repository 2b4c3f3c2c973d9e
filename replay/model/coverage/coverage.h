// How much a search or a comparison has examined. See resources/docs/internals/trust.md.
#pragma once

#include "tracelib/format/types.h"

#include <QJsonObject>
#include <QStringList>
#include <QVector>

#include <cstdint>
#include <vector>

namespace stopline::replay {

/// It begins as "nothing", so a search that forgets it claims nothing.
class Coverage {
  public:
    enum class Extent : std::uint8_t { None, Partial, Whole };
    /// Why a part was left out.
    enum class Limit : std::uint8_t {
        BeforeInit, ///< the history begins at MPI_Init
        LostStart,
        LostEnd,
        AbsentRank, ///< it was not saved or restored, or has no process
        MissingData,
        Unfinished, ///< the search has failed, or its time ran out
        Skipped,    ///< the search does not handle that part
    };
    struct Gap {
        Limit limit = Limit::Unfinished;
        QString reason;             ///< with the remedy, if there is one
        QVector<RankId> ranks = {}; ///< empty: it concerns all
    };

    /// For a search that does not go by rank.
    [[nodiscard]] static Coverage whole();
    /// Nothing was examined.
    [[nodiscard]] static Coverage none(Limit limit, const QString& reason);

    /// The rank was examined, except for its gaps.
    void addRank(RankId rank);
    /// Merges the ranks that have the same reason.
    void addGap(Limit limit, const QString& reason, const QVector<RankId>& ranks = {});
    /// The search has given no result for the rank.
    void dropRank(RankId rank, Limit limit, const QString& reason);
    /// "events 40 to 96"
    void setRange(const QString& range) { m_range = range; }

    [[nodiscard]] Extent extent() const;
    [[nodiscard]] const QString& range() const { return m_range; }
    [[nodiscard]] const std::vector<Gap>& gaps() const { return m_gaps; }
    /// The examined ranks without a gap.
    [[nodiscard]] QVector<RankId> completeRanks() const;
    /// "on ranks 2,3, the rank was not saved; ...". The ranks are left out if only one was asked about.
    [[nodiscard]] QString gapText() const;
    [[nodiscard]] QJsonObject toJson() const;

  private:
    bool m_isRankless = false;
    QVector<RankId> m_ranks;
    QString m_range;
    std::vector<Gap> m_gaps;
};

/// Words the answer of a search that has found nothing. `claim` is true of the examined part, as in
/// "solver.c:80 did not run". It stands alone only if the coverage is whole.
[[nodiscard]] QString negativeAnswer(const QString& claim, const Coverage& coverage);

/// The same in the released layout of `diff`: the claim is a sentence of its own. `notes` follow it, with
/// each gap that they lack.
[[nodiscard]] QStringList negativeAnswerLines(const QString& claim, const Coverage& coverage,
                                              QStringList notes);

/// For a result that is not empty. Empty if the coverage is whole.
[[nodiscard]] QString noteOnCoverage(const Coverage& coverage);

/// The same for the result of a scan, such as a list of counts. The seeker itself names a lost start and a
/// rank without an answer.
[[nodiscard]] QStringList notesOnGaps(const Coverage& coverage);

} // namespace stopline::replay
