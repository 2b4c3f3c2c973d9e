// The executions that are kept beside the one on show, and where they differ from it.
#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QDockWidget>
#include <QTimer>

class QAction;
class QTreeWidget;

namespace stopline::app {

class Look;
class NoteView;

class ExecutionsDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RecordingApi, replay::ExecutionApi>;

    ExecutionsDock(Access session, Look* look, QWidget* parent = nullptr);
    /// By number, as listed.
    [[nodiscard]] QVector<int> numbers() const;
    void choose(int number);
    [[nodiscard]] QVector<replay::ExecutionDifference> differences() const { return m_differences; }
    [[nodiscard]] QAction* showAction() const { return m_show; }

  signals:
    void callShown();
    void oneMore(); ///< another execution has begun beside those there were

  protected:
    bool event(QEvent* event) override;

  private:
    void reload();
    void compare();
    [[nodiscard]] int chosen() const;

    Access m_session;
    Look* m_look;
    QTreeWidget* m_list;
    QTreeWidget* m_ranks;
    QAction* m_show;
    QTimer m_soon; ///< comparing goes over all events
    QVector<replay::ExecutionDifference> m_differences;
};

} // namespace stopline::app
