#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QDockWidget>
#include <QLineEdit>
#include <QPlainTextEdit>

namespace stopline::app {

/// Sends gdb commands to the focused ranks. Up and Down recall earlier ones. MainWindow creates it, and its
/// Qt parent owns it.
class ConsoleDock : public QDockWidget {
  public:
    using Access =
        replay::Uses<replay::RankApi, replay::ControlApi, replay::InspectorApi, replay::RecordingApi>;

    ConsoleDock(Access session, Look* look, QWidget* parent);

  private:
    void send();
    void recall(int by);

    Access m_session;
    Look* m_look;
    QPlainTextEdit* m_text = new QPlainTextEdit(this);
    QLineEdit* m_entry = new QLineEdit(this);
    QStringList m_history;
    qsizetype m_recalled = 0;
    TaskGroup m_commands;
};

} // namespace stopline::app
