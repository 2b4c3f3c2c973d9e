#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QDockWidget>
#include <QHash>
#include <QPointer>
#include <QTimer>

namespace stopline::app {

/// A panel that asks the ranks again after each stop, but only while it is on screen.
class FollowingDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi>;

    FollowingDock(const QString& title, const QString& name, Access session, Look* look, QWidget* parent);
    /// Returns true if the panel is on screen and its answer has not arrived yet.
    [[nodiscard]] bool busy() const { return m_onScreen && (m_outdated || m_waiting); }

  protected:
    /// An override must lead to a call of requestLast() or of answered().
    virtual void reload() = 0;
    void invalidate();
    /// Also reloads after a change of frame or an assignment.
    void followValues();
    void answered() { m_waiting = false; }
    /// Call it when a further answer is needed.
    void awaitAnswer() { m_waiting = true; }
    /// Runs a request until it has answered, or until the next reload begins.
    template <typename T, typename Handler>
    void request(Task<T> task, const Handler& handler) {
        m_requests.start(std::move(task), handler);
    }
    /// Does the same for the last answer of a reload.
    template <typename T, typename Handler>
    void requestLast(Task<T> task, const Handler& handler) {
        request(std::move(task), [this, handler](const Result<T>& answer) {
            answered();
            handler(answer);
        });
    }
    [[nodiscard]] Look& look() const { return *m_look; }
    /// Puts a row of controls above the content. Its first control takes the spare width.
    void setContent(const QList<QWidget*>& controls, QWidget* content);

  private:
    void reloadIfDue();

    Access m_session;
    Look* m_look;
    QTimer m_due;
    /// It has the phase, the thread and the pid of each rank.
    std::vector<std::optional<std::tuple<replay::RankPhase, int, qint64>>> m_states;
    TaskGroup m_requests;
    bool m_onScreen = false;
    bool m_outdated = true;
    bool m_waiting = false;
};

/// Focuses the ranks, and shows one of them.
void focusOnRanks(replay::Uses<replay::RankApi> session, Look& look, const QVector<RankId>& ranks);

} // namespace stopline::app
