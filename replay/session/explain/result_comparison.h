// Compares the results that the user can see with those of a good run: output and files.
#pragma once

#include "replay/compare/report.h"
#include "replay/session/explain/good_results.h"
#include "replay/session/explain/inquest.h"

namespace stopline::replay {

struct DifferingResult {
    RankId rank{0};
    OutputName output;
    explain::OutputDifference difference;

    /// "rank 0 prints 2 instead of 1 in ..."
    [[nodiscard]] QString text() const;
};

class ResultComparison {
  public:
    struct Coverage {
        QVector<RankId> ranks; ///< whose output was compared
        qsizetype files = 0;
        qsizetype agreeing = 0; ///< as in explain::OutputComparison, like the next two
        qsizetype varying = 0;
        QString firstVarying;
        QString firstCount;         ///< a line whose integer may differ because of the layout
        QVector<RankId> otherRanks; ///< whose output was not compared
        QStringList otherFiles;
        QString error;        ///< of a replay
        bool mayVary = false; ///< a difference remains, but not all variations have run to the end

        [[nodiscard]] bool isComplete() const {
            return agreeing + varying > 0 && otherRanks.isEmpty() && otherFiles.isEmpty();
        }
    };

    /// `messages` tells the layouts of the runs.
    ResultComparison(Inquest& inquest, compare::Report messages, compare::Tolerance tolerance);

    Task<> open();
    /// For a job that has ended.
    Task<std::optional<DifferingResult>> findDifference();
    /// True if the differing values come from a clock, a seed or a process id.
    Task<bool> variesByItself(const compare::Difference& difference);
    [[nodiscard]] const Coverage& coverage() const { return m_coverage; }

  private:
    Task<> compareStreams(RankId rank);
    Task<> compareFiles();
    /// Varies the good run until that explains no further difference.
    Task<explain::OutputComparison> compareOutput(RankId rank, OutputName name, QByteArray bytes);
    Task<> varyPeers(RankId rank);
    void dropExpected(explain::OutputComparison& found, const OutputName& name);
    [[nodiscard]] bool isReduced(const explain::OutputDifference& difference) const;
    [[nodiscard]] bool hasSameLayout() const {
        return m_rules.pairing == explain::OutputRules::Pairing::InOrder;
    }

    Inquest& m_inquest;
    const compare::Report m_messages;
    const QDeadlineTimer m_deadline;
    explain::OutputRules m_rules;
    QString m_directory;
    GoodResults m_good;
    Coverage m_coverage;
    std::vector<DifferingResult> m_found;
};

} // namespace stopline::replay
