#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/steps/step_search.h"
#endif

#include <QObject>

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace stopline::replay {

class HistoryApi;

/// A range of time steps. It is empty if `last` is below `first`.
struct StepSpan {
    StepNumber first = 1;
    StepNumber last = 0;
};

/// The time loop, and its steps on each rank. The window, the verbs and `explain` share it. Replays fill it
/// on demand: a caller states its needs, and reads the answers once the rank is no longer busy. The Debugger
/// owns it, and the others get it from Uses::timeSteps().
class TimeSteps : public QObject {
    Q_OBJECT

  public:
    explicit TimeSteps(StepSearch::Access session);

    /// Brings the time loop of a rank and the rank's own step up to date, in the background.
    void update(RankId rank, StepNeeds needs = {});
    /// Works like update(), and waits. It fails with problem().
    Task<> prepare(RankId rank, StepNeeds needs = {});
    [[nodiscard]] bool busy(RankId rank) const;
    void cancel(RankId rank);
    /// Says why the last update has failed. It is empty otherwise.
    [[nodiscard]] QString problem(RankId rank) const;

    /// The pointers to loops are valid until control returns to the event loop.
    [[nodiscard]] std::vector<const StepLoop*> loops(RankId rank) const;
    /// Returns null unless the rank has a time loop that is measured.
    [[nodiscard]] const StepLoop* chosen(RankId rank) const;
    /// Returns true if the time loop has no counter, and counting its passes needs StepNeeds::isPatient.
    [[nodiscard]] bool needsPatience(RankId rank) const;
    /// The choice holds for all ranks and later runs that have this loop, from their next update on.
    void choose(LoopChoice choice);
    [[nodiscard]] const LoopChoice& choice() const { return m_choice; }

    /// A span of the open history shows only the loops and counters of its own time. This choice is what the
    /// rank's sets tell about the whole run. The user's choice takes precedence.
    void setLoopOfHistory(RankId rank, const LoopChoice& ofSets);

    /// Returns nothing outside the loop, and for a moment that no update has located.
    [[nodiscard]] std::optional<StepNumber> stepAt(RankId rank, const StepMoment& moment) const;
    [[nodiscard]] std::optional<StepNumber> stepOf(const RankView& view) const;
    /// Returns the step at the end of the rank's past, wherever the rank is shown.
    [[nodiscard]] std::optional<StepNumber> stepAtPresent(RankId rank) const;
    /// Returns the steps in which the moment may lie. Unlike stepAt(), it needs no replay of the moment.
    [[nodiscard]] StepSpan stepsAt(RankId rank, const StepMoment& moment) const;
    [[nodiscard]] StepSpan stepsOf(const RankView& view) const;
    /// Returns "5", or "5–6" until the moment is located, which it asks for. It is empty outside the loop.
    [[nodiscard]] QString numberText(RankId rank, const StepMoment& moment);
    /// Returns "time step 5 of 12", where 12 is the last number so far. It is empty without a step.
    [[nodiscard]] QString text(RankId rank, std::optional<StepNumber> step) const;

    /// Sets the borders of `range` to the head of the first step and the end of the last one. An update must
    /// have had both among its needs. It fails if the first step does not exist.
    Task<seek::ScanRange> limit(RankId rank, seek::ScanRange range, StepSpan steps) const;

  signals:
    void changed();

  private:
    struct OfRank {
        OfRank(StepSearch::Access session, RankId rank) : search(session, rank) {}

        StepSearch search;
        bool busy = false;
        QString problem;
        std::optional<StepNeeds> next; ///< This update has to wait.
        std::set<std::pair<EventIndex, std::string>> askedMoments;
        TaskGroup tasks;
    };

    [[nodiscard]] const OfRank* find(RankId rank) const;
    [[nodiscard]] const HistoryApi* history() const;
    [[nodiscard]] LoopChoice choiceFor(RankId rank) const;
    void start(OfRank& state, RankId rank, StepNeeds needs);

    StepSearch::Access m_session;
    const Timeline* m_timeline = nullptr; ///< `m_ranks` refers to this timeline.
    std::map<RankId, OfRank> m_ranks;
    LoopChoice m_choice;
    std::string m_historyFolder; ///< `m_loopsOfHistory` belongs to this history.
    std::map<RankId, LoopChoice> m_loopsOfHistory;
};

/// Returns "5" or "5–6", and an empty text for an empty span.
[[nodiscard]] QString stepSpanText(StepSpan steps);
/// Returns the error for a number that the loop lacks.
[[nodiscard]] Error noSuchStep(const StepLoop& loop);

} // namespace stopline::replay
