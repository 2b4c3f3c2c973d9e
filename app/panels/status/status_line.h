// The status bar: where the shown rank is, which stop, how much is recorded, whether the gdbs are well.
#pragma once

#include "app/widgets/paced_update.h"
#include "replay/debugger/session/api/uses.h"

#include <QObject>

class QLabel;
class QStatusBar;
class QToolButton;

namespace stopline::app {

class Actions;
class CommandLauncher;

class StatusLine : public QObject {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::UndoApi, replay::RecordingApi>;

    /// Puts its widgets into `bar`, which owns them. Cancel is offered while an operation or a command is at work.
    StatusLine(Access session, QStatusBar* bar, Actions* actions);
    [[nodiscard]] QString text() const; ///< all fields, for tests
    /// Without counters it shows only the operation, and gdbs that are in trouble.
    void setShowsCounters(bool shows);

  public slots:
    void update(); ///< also to be called when running ranks have got further

  private:
    void fill();

    Access m_session;
    const CommandLauncher* m_commands;
    QLabel* m_operation;
    QToolButton* m_cancel;
    QLabel* m_rank;
    QLabel* m_stop;
    QLabel* m_events;
    QLabel* m_gdb;
    bool m_showsCounters = false;
    PacedUpdate m_filling{[this] { fill(); }};
};

} // namespace stopline::app
