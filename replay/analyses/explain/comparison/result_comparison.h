// Compares the results that the user can see with those of a good run: output and files.
#pragma once

#include "replay/analyses/comparison/report.h"
#include "replay/analyses/explain/comparison/file_tally.h"
#include "replay/analyses/explain/comparison/good_results.h"
#include "replay/analyses/explain/comparison/typed_file.h"
#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/analyses/explain/results/written_numbers.h"

namespace stopline::replay {

struct DifferingResult {
    RankId rank{0};
    OutputName output;
    explain::OutputDifference difference;

    /// Returns a text such as "rank 0 prints 2 instead of 1 in ...".
    [[nodiscard]] QString text() const;
    /// Use it for a number in a file.
    [[nodiscard]] explain::WrittenNumber written() const;
};

/// Returns true if all ranks have exited with code 0, so their results are final.
[[nodiscard]] bool hasFinishedNormally(const Inquest& inquest);
[[nodiscard]] bool hasSameExecutable(const Inquest& inquest, const RecordingFile& good);
/// Returns the user's tolerance, or else one for rounding errors.
[[nodiscard]] compare::Tolerance withRounding(compare::Tolerance given);

/// Compares the output and the files of both runs. The plan for a difference owns it, and the inquest must
/// outlive it. Call open() first.
class ResultComparison {
  public:
    struct Coverage {
        QVector<RankId> ranks; ///< The ranks whose output was compared.
        FileTally files;
        bool hasReadFile = false; ///< It is true if some of its values agree.
        qsizetype agreeing = 0;   ///< This field and the next two are as in explain::OutputComparison.
        qsizetype varying = 0;
        QString firstVarying;
        QString firstCount;         ///< A line whose integer may differ because of the layout.
        QVector<RankId> otherRanks; ///< The ranks whose output was not compared.
        QString doubt;              ///< A doubt about the output.
        QString error;              ///< The error of a replay.
        /// It is true if a difference remains, but not all variations have run to the end.
        bool mayVary = false;
        bool hasTimedOut = false; ///< It is true if the time ran out with results left to compare.

        [[nodiscard]] bool isComplete() const {
            return agreeing + varying > 0 && otherRanks.isEmpty() && files.gaps.empty();
        }
    };

    /// `messages` tells the layouts of the runs.
    ResultComparison(Inquest& inquest, compare::Report messages, compare::Tolerance tolerance);

    Task<> open();
    /// Use it for a job that has ended.
    Task<std::optional<DifferingResult>> findDifference();
    /// Returns true if the differing values come from a clock, a seed or a process id.
    Task<bool> variesByItself(const compare::Difference& difference);
    /// Returns true if both runs have the same executable, input and layout, so only a reading or a race can
    /// set them apart.
    [[nodiscard]] bool isRepetition() const {
        return m_hasSameProgram && m_inquest.hasEqualInput && hasSameLayout();
    }
    [[nodiscard]] const QString& departureOfGoodReplay() const { return m_good.departure(); }
    [[nodiscard]] const Coverage& coverage() const { return m_coverage; }

  private:
    using Comparison = std::function<Task<explain::OutputComparison>()>;

    Task<> compareStreams(RankId rank);
    Task<> compareFiles();
    /// `names` are files of the good run without a counterpart.
    Task<> doubtUnwritten(QStringList names);
    [[nodiscard]] QStringList filledGoodFiles() const;
    /// Returns why the files cannot be compared, or an empty text.
    Task<QString> loadAllRanks();
    [[nodiscard]] Task<explain::OutputComparison> compareStream(RankId rank, int stream,
                                                                const QByteArray& own) const;
    [[nodiscard]] Task<explain::OutputComparison> compareFile(const QVector<RankId>& writers,
                                                              const QString& goodName, TypedFile& own) const;
    /// Varies the good run until that explains no further difference.
    Task<explain::OutputComparison> compareOutput(QVector<RankId> writers, OutputName name,
                                                  Comparison compareOnce);
    Task<> varyPeers(RankId rank, QString line);
    void dropExpected(explain::OutputComparison& found, const OutputName& name);
    [[nodiscard]] bool isReduced(const explain::OutputDifference& difference) const;
    [[nodiscard]] bool hasSameLayout() const {
        return m_rules.pairing == explain::OutputRules::Pairing::InOrder;
    }

    Inquest& m_inquest;
    const compare::Report m_messages;
    const QDeadlineTimer m_deadline;
    const compare::Tolerance m_tolerance;
    explain::OutputRules m_rules;
    QString m_directory;
    bool m_hasSameProgram = false;
    GoodResults m_good;
    Coverage m_coverage;
    std::vector<DifferingResult> m_found;
};

} // namespace stopline::replay
