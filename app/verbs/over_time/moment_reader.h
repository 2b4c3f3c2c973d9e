#pragma once

#include "app/dispatch/saved_rank_wait.h"
#include "replay/debugger/session/over_time/rank_reductions.h"
#include "replay/debugger/session/steps/time_steps.h"

namespace stopline::app {

/// The values of an expression on some ranks at one moment.
struct MomentSample {
    QString label = {};
    /// This is the number of a border, or else the time in seconds. It is missing before the program has
    /// begun its work.
    std::optional<double> position = {};
    std::optional<replay::StepNumber> step = {};
    QVector<RankId> ranks = {};
    replay::MomentValues values = {}; ///< There is one for each rank.
    std::map<RankId, seek::Spot> places = {};

    /// Returns the ranks on which the value is not 0.
    [[nodiscard]] QVector<RankId> holding() const;
    [[nodiscard]] bool holdsSomewhere() const { return !holding().isEmpty(); }
    /// Returns true if every rank has the value 0.
    [[nodiscard]] bool isFalseEverywhere() const;
    [[nodiscard]] bool hasValue() const;
};

using MomentSamples = std::vector<MomentSample>;

/// Reads one expression at sets, checkpoints and the borders of time steps. It lives within one command,
/// whose context must outlive it.
class MomentReader {
  public:
    MomentReader(Context& c, QString expression, QVector<RankId> ranks);

    [[nodiscard]] const QVector<RankId>& ranks() const { return m_ranks; }
    /// Returns true if the ranks must be read at the same moment.
    [[nodiscard]] bool joinsRanks() const;
    /// This rank's loop gives the steps their numbers. It is valid after measure().
    [[nodiscard]] RankId leader() const { return m_leader; }
    /// Returns true if all of the leader's past can be replayed in a few seconds.
    [[nodiscard]] bool isShortRun() const;
    [[nodiscard]] const QStringList& notes() const { return m_notes; }

    /// Gives one sample for each complete set of the open history.
    Task<MomentSamples> atSets();
    /// Gives the samples of one rank after the other, each with only that rank.
    Task<MomentSamples> atCheckpoints();

    /// In a history, the following functions replay this span first.
    void setSpan(replay::SpanRequest span) { m_span = std::move(span); }
    /// Finds the time loop, and gives the borders that all its ranks have. The result is empty if there is no
    /// loop.
    Task<replay::StepSpan> measure();
    /// Gives the leader's last border up to each of these events, within `reach`.
    Task<std::vector<replay::StepNumber>> bordersBefore(std::vector<EventIndex> events,
                                                        replay::StepSpan reach);
    /// The numbers must ascend. One that the loop skips gets no sample.
    Task<MomentSamples> atBorders(std::vector<replay::StepNumber> borders);
    /// Works like atBorders() for a condition, but can leave out the borders after the first true one.
    Task<MomentSamples> untilTrue(std::vector<replay::StepNumber> borders);
    /// Takes the ranks to a sample's places. `shown` is among those that move in any case.
    Task<QVector<RankId>> goTo(MomentSample sample, RankId shown);

  private:
    using RankReadings = std::map<RankId, std::vector<states::Reading>>;

    struct BorderSamples {
        MomentSamples samples = {};
        bool canGoOn = false; ///< All ranks have a snapshot at the last border, and are still restored.
    };

    /// `goesOn` is as in states::ReadingsRequest.
    Task<BorderSamples> sampleBorders(std::vector<replay::StepNumber> borders, bool goesOn);
    /// Removes the ranks that can be asked together from `waiting`, and gives them.
    Task<QVector<RankId>> takeRanks(QVector<RankId>& waiting);
    /// Returns why the rank's borders cannot be used, or an empty text.
    [[nodiscard]] QString whyNoBorders(RankId rank) const;
    Task<> scanBorders(QVector<RankId> ranks, std::vector<replay::StepNumber> borders);
    /// Fills in the readings and places of these ranks.
    Task<> readBorders(QVector<RankId> ranks, MomentSamples& samples,
                       std::vector<replay::MomentReadings>& readings, bool goesOn);
    /// A rank that fails gets one reading with the problem, and a note.
    Task<RankReadings> ask(std::map<RankId, states::ReadingsRequest> requests);
    Task<> addValues(MomentSamples& samples, QVector<RankId> ranks,
                     std::vector<replay::MomentReadings> readings);
    void note(const QString& text);

    Context& m_context;
    QString m_expression;
    QVector<RankId> m_ranks; ///< They ascend.
    RankId m_leader;
    QString m_loopPlace; ///< This is the lineText() of the leader's loop.
    std::optional<replay::SpanRequest> m_span;
    QStringList m_notes;
};

/// Returns at most `most` numbers that are spread evenly over the span, with both its ends.
[[nodiscard]] std::vector<replay::StepNumber> spreadOver(replay::StepSpan span, std::int64_t most);

} // namespace stopline::app
