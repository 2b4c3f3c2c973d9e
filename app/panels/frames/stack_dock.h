// Stack of the shown rank.
#pragma once

#include <QDockWidget>
#include "replay/debugger/session/api/uses.h"

class QAction;

namespace stopline::app {

class Look;
class NoteView;
class StackModel;

class StackDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi>;

    StackDock(Access session, Look* look, QWidget* parent = nullptr);
    [[nodiscard]] StackModel* model() const { return m_model; }

  protected:
    void resizeEvent(QResizeEvent* event) override;

  private:
    void shareColumns();
    void reload();
    void markSelected();

    Access m_session;
    Look* m_look;
    StackModel* m_model;
    NoteView* m_view;
    QAction* m_showInternal;
};

} // namespace stopline::app
