// The window as commands see it, and the verbs that need it.
#pragma once

#include "app/dispatch/registry.h"
#include "app/dispatch/window_link.h"

namespace stopline::app {

class MainWindow;

/// Implements WindowLink for a MainWindow, which it borrows. It also saves the screenshots of a script.
class WindowScript : public WindowLink {
  public:
    /// `directory` is made when it does not exist. If it is empty, the current directory is used.
    WindowScript(MainWindow* window, const QString& directory);

    void showPanel(const QString& name, const QString& text, const QVector<RankId>& ranks) override;
    ScriptedDiagram& diagram() override;
    void mapSources(const QString& from, const QString& to) override;

    [[nodiscard]] MainWindow& window() const { return *m_window; }
    /// Saves the window as NAME.png, and returns the path.
    Result<QString> saveScreenshot(const QString& name);
    /// Returns the paths that were saved so far.
    [[nodiscard]] const QStringList& pictures() const { return m_pictures; }

  private:
    MainWindow* m_window;
    QString m_directory;
    QStringList m_pictures;
};

/// Returns the standard commands and those of the window. Without a WindowScript, the latter only say that
/// they need the window.
[[nodiscard]] Registry commandsWithWindow();
/// Lets the window load stack and variables, complete the diagram and paint. The wait is bounded, and runs
/// the event loop.
void settleWindow(MainWindow* window);

} // namespace stopline::app
