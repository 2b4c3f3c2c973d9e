#pragma once

#include <QObject>
#include <QString>
#include <QStringList>

#include "replay/debugger/rewind/rewinder.h"

#include <functional>
#include <memory>
#include <vector>

namespace stopline::replay {

/// Keeps the state of the one rewind that can be under way, and chooses the Rewinder that performs it. Core
/// owns it. A rewinder is active exactly while the ranks move.
class RewindControl : public QObject {
    Q_OBJECT
  public:
    enum class State {
        Idle,
        Surveying, ///< A rewind was requested, and the ranks' present places are being read.
        Moving,    ///< A Rewinder drives the ranks. The user's breakpoints are not inserted.
        Arriving,  ///< The ranks have stopped. Breakpoints and source lines are being restored.
    };

    /// Rewinders that are added later are preferred.
    void add(std::unique_ptr<Rewinder> rewinder);
    /// Listens to a rewinder that serves only startWith().
    void follow(Rewinder& rewinder);
    [[nodiscard]] State state() const;
    [[nodiscard]] bool moving() const { return m_state == State::Moving; }
    /// Null unless moving().
    [[nodiscard]] Rewinder* active() const { return m_active; }

    /// Enters Surveying. The returned function ends the survey and runs `then`, unless the survey was
    /// cancelled. Dropping the function, as a dying rank does with its callbacks, also ends the survey.
    std::function<void()> survey(std::function<void()> then);
    /// Returns false if there was no survey.
    bool cancelSurvey();
    /// Enters Moving with the preferred rewinder that accepts the request. If none does, the rewind fails
    /// with their reasons.
    void start(const RewindRequest& request);
    /// Like start(), but it tries only this rewinder.
    void startWith(Rewinder& rewinder, const RewindRequest& request);
    /// Why the preferred rewinders did not perform the last rewind.
    [[nodiscard]] const QStringList& fallbackReasons() const { return m_reasons; }
    /// Stops moving ranks where they are; finished() follows.
    void cancel(const CancelReason& why);
    /// Returns to Idle from any state, without finished().
    void reset();

  signals:
    void started();
    void progressed();
    void silent(stopline::RankId rank);
    /// The state is now Arriving, until reset() or another start().
    void finished(const stopline::replay::RewindOutcome& outcome);

  private:
    void startNext();
    void finish(const RewindOutcome& outcome);

    RewindRequest m_request;
    std::size_t m_next = 0; ///< This rewinder is asked next.
    QStringList m_reasons;
    std::vector<std::unique_ptr<Rewinder>> m_rewinders; ///< The preferred one is first.
    State m_state = State::Idle;
    Rewinder* m_active = nullptr;
    std::weak_ptr<bool> m_survey;
};

} // namespace stopline::replay
