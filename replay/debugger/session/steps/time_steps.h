#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/steps/step_search.h"
#endif

#include <QObject>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

namespace stopline::replay {

/// The loop that counts as the time loop, and its steps on each rank. The window, the verbs and `explain`
/// share it. The Debugger owns it, and the others get it from Uses::timeSteps().
class TimeSteps : public QObject {
    Q_OBJECT

  public:
    enum class Effort { Little, Any };

    explicit TimeSteps(StepSearch::Access session);

    /// Brings the loops of a rank up to date in the background. With little effort, a long run is not
    /// replayed.
    void update(RankId rank, Effort effort = Effort::Little);
    [[nodiscard]] bool busy(RankId rank) const;
    void cancel(RankId rank);

    /// The loops as of the last update.
    [[nodiscard]] std::span<const StepLoop> loops(RankId rank) const;
    /// Null if the rank has no loop, only those of its setup, or only some that its stacks may still replace.
    [[nodiscard]] const StepLoop* chosen(RankId rank) const;
    /// See StepLoop::isGuess(), for the chosen loop.
    [[nodiscard]] bool isGuess(RankId rank) const;
    /// The choice holds for all ranks and later runs that have this loop. Null returns to the default.
    void choose(const StepLoop* loop);

    /// Steps count from 1. The result is 0 before the loop, and one more than the last step after it.
    [[nodiscard]] std::uint32_t stepAt(RankId rank, EventIndex event) const;
    /// This overload serves a rank that may be between two calls. `stack`, innermost first, tells whether the
    /// next step has begun.
    [[nodiscard]] std::uint32_t stepAt(RankId rank, EventIndex event,
                                       const QVector<SourceLocation>& stack) const;
    [[nodiscard]] std::uint32_t stepOf(const RankView& view, const QVector<mi::Frame>& frames) const;
    /// Includes a step that the rank has begun, but in which it has made no call yet.
    [[nodiscard]] std::uint32_t countOf(RankId rank) const;
    /// This overload first looks at the rank's place.
    [[nodiscard]] std::uint32_t countOf(const RankView& view, const QVector<mi::Frame>& frames) const;
    [[nodiscard]] QString textOf(const RankView& view, const QVector<mi::Frame>& frames) const;
    /// "5", or "5–6" for a place between the calls of two steps that only its stack could tell apart.
    [[nodiscard]] QString numberText(RankId rank, EventIndex event, const SourceLocation& place) const;
    /// "time step 5 of 12"; empty outside the loop.
    [[nodiscard]] QString text(RankId rank, std::uint32_t step) const;

  signals:
    void changed();

  private:
    struct OfRank {
        OfRank(StepSearch::Access session, RankId rank) : search(session, rank) {}

        StepSearch search;
        std::vector<StepLoop> loops;
        std::uint32_t calls = 0;  ///< The rank had this many calls at the last update.
        bool triedStacks = false; ///< That update has tried to read the stacks.
        bool busy = false;
        std::optional<Effort> next; ///< This update has to wait.
        /// The head and the number of a step that the rank was seen to begin before its first call.
        mutable std::pair<QString, std::uint32_t> begun;
        TaskGroup tasks;
    };
    struct Choice {
        SourceLocation place;
        std::uint32_t count = 0;
    };

    [[nodiscard]] const OfRank* find(RankId rank) const;
    /// The rank has ended the last call of a step, or that before the first step.
    [[nodiscard]] bool isBetweenSteps(RankId rank, EventIndex event) const;

    StepSearch::Access m_session;
    const Timeline* m_timeline = nullptr; ///< `m_ranks` refers to this timeline.
    std::map<RankId, OfRank> m_ranks;
    std::optional<Choice> m_choice;
};

} // namespace stopline::replay
