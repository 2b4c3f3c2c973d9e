// Panel of the debugger's own messages.
#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QDockWidget>

namespace stopline::app {

class LogModel;
class NoteView;

class LogDock : public QDockWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<>;

    LogDock(Access session, QWidget* parent = nullptr);
    [[nodiscard]] LogModel* model() const { return m_model; }

  private:
    LogModel* m_model;
    NoteView* m_view;
};

} // namespace stopline::app
