#pragma once

#include <QString>
#include <QTimer>

namespace stopline::app {

/// Shows a command's progress in the last line of the terminal. Quick commands show nothing.
class ProgressLine {
  public:
    ProgressLine();

    /// An empty text ends the display. Without a terminal on standard error, this does nothing.
    void set(const QString& text);
    /// Makes room for other output. The progress returns below it.
    void erase();

  private:
    void draw();

    QTimer m_timer;
    QString m_text;
    int m_drawn = 0; ///< The number of columns that are drawn on the screen.
};

} // namespace stopline::app
