#pragma once

#include <QObject>
#include <QTimer>

namespace stopline::app {

class MainWindow;

/// Does for a user at the window what they would do first. It pauses a deadlocked job, chooses an axis on
/// which the calls can be seen, and brings the stopline into view. Scripts and served runs have none.
class AutomaticView : public QObject {
  public:
    /// The window owns it.
    explicit AutomaticView(MainWindow* window);

  private:
    void pauseAtDeadlock();
    void chooseAxis();

    MainWindow* m_window;
    QTimer m_due{this};
    QTimer m_stoplineDue{this};
    bool m_knowsDeadlock = false; ///< A user who continues from it is not stopped again.
    bool m_hasAxis = false;       ///< It is true once the user or this class has chosen an axis.
};

} // namespace stopline::app
