// How much a search or a comparison has examined. See resources/docs/internals/trust.md.
#pragma once

#include "tracelib/format/types.h"

#include <QJsonObject>
#include <QStringList>
#include <QVector>

#include <cstdint>
#include <vector>

namespace stopline::replay {

/// The part of a run that one search has examined, and the reasons for the gaps. It is a plain value that
/// travels with the search's result. It begins as "nothing", so a search that forgets to fill it in claims
/// nothing.
class Coverage {
  public:
    enum class Extent : std::uint8_t { None, Partial, Whole };
    /// Why a part was left out.
    enum class Limit : std::uint8_t {
        BeforeInit, ///< The history begins at MPI_Init.
        LostStart,
        LostEnd,
        AbsentRank, ///< It was not saved or restored, or has no process.
        MissingData,
        Unfinished, ///< The search has failed, or its time ran out.
        Skipped,    ///< The search does not handle that part.
    };
    struct Gap {
        Limit limit = Limit::Unfinished;
        QString reason;             ///< The reason includes the remedy, if there is one.
        QVector<RankId> ranks = {}; ///< The list is empty if the gap concerns all ranks.
    };

    /// Returns the complete coverage of a search that does not go rank by rank.
    [[nodiscard]] static Coverage whole();
    /// Returns the coverage of a search that has examined nothing.
    [[nodiscard]] static Coverage none(Limit limit, const QString& reason);

    /// Records that the rank was examined, except for its gaps.
    void addRank(RankId rank);
    /// Adds a gap. Gaps with the same reason are merged into one, with the ranks of both.
    void addGap(Limit limit, const QString& reason, const QVector<RankId>& ranks = {});
    /// Records that the search has given no result for the rank.
    void dropRank(RankId rank, Limit limit, const QString& reason);
    /// Sets the examined range in words, such as "events 40 to 96".
    void setRange(const QString& range) { m_range = range; }

    [[nodiscard]] Extent extent() const;
    [[nodiscard]] const QString& range() const { return m_range; }
    [[nodiscard]] const std::vector<Gap>& gaps() const { return m_gaps; }
    /// Returns the examined ranks without a gap.
    [[nodiscard]] QVector<RankId> completeRanks() const;
    /// Describes the gaps, as in "on ranks 2,3, the rank was not saved; ...". The ranks are left out if only
    /// one was asked about.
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

/// Does the same in the released layout of `diff`, where the claim is a sentence of its own. `notes` follow
/// it, together with each gap that they do not mention.
[[nodiscard]] QStringList negativeAnswerLines(const QString& claim, const Coverage& coverage,
                                              QStringList notes);

/// Returns the note that accompanies a search that has found something. It is empty if the coverage is whole.
[[nodiscard]] QString noteOnCoverage(const Coverage& coverage);

/// Does the same for the result of a scan, such as a list of counts. The seeker itself names a lost start and
/// a rank without an answer.
[[nodiscard]] QStringList notesOnGaps(const Coverage& coverage);

} // namespace stopline::replay
