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
    /// On screen, and its answer has not arrived yet.
    [[nodiscard]] bool busy() const { return m_onScreen && (m_outdated || m_waiting); }

  protected:
    /// Must lead to a call of a handler from whenCurrent(), or of answered().
    virtual void reload() = 0;
    void invalidate();
    /// Also reloads after a change of frame or an assignment.
    void followValues();
    void answered() { m_waiting = false; }
    /// A further answer is needed.
    void awaitAnswer() { m_waiting = true; }
    /// Wraps a handler so that it is dropped once a newer reload has begun.
    template <typename Handler>
    auto ifCurrent(const Handler& handler) {
        return [self = QPointer(this), request = m_request, handler](const auto& answer) {
            if (self && self->m_request == request) {
                handler(answer);
            }
        };
    }
    /// The same for the last answer.
    template <typename Handler>
    auto whenCurrent(const Handler& handler) {
        return ifCurrent([this, handler](const auto& answer) {
            answered();
            handler(answer);
        });
    }
    [[nodiscard]] Look& look() const { return *m_look; }
    /// A row of controls above the content. Its first control takes the spare width.
    void setContent(const QList<QWidget*>& controls, QWidget* content);

  private:
    void reloadIfDue();

    Access m_session;
    Look* m_look;
    QTimer m_due;
    QHash<int, QString> m_states; ///< by rank
    quint64 m_request = 0;
    bool m_onScreen = false;
    bool m_outdated = true;
    bool m_waiting = false;
};

/// Focuses the ranks, and shows one of them.
void focusOnRanks(replay::Uses<replay::RankApi> session, Look& look, const QVector<RankId>& ranks);

} // namespace stopline::app
