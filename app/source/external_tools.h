// The user's editor and build command.
#pragma once

#include <QDialog>
#include <QProcess>
#include <QWidget>

class QTextBrowser;

namespace stopline::app {

/// Returns the words that open a file at a line. In `editor`, %f and %l stand for those. Without them, the
/// usual form for that editor is added.
[[nodiscard]] QStringList editorCommand(const QString& editor, const QString& file, int line);
/// Uses STOPLINE_EDITOR, or the command that it has asked for once.
void openInEditor(const QString& file, int line, QWidget* parent);

/// Runs a shell command, which is remembered for the directory, and shows its output. A click on the place of
/// a compiler's message opens it in the editor. MainWindow creates the dialog, and its Qt parent owns it.
class BuildDialog : public QDialog {
  public:
    /// It is accepted when the command succeeds. Closing it ends the command.
    BuildDialog(const QString& directory, QWidget* parent);
    ~BuildDialog() override;

  private:
    /// Unless the command has ended, the last line waits for its end.
    void showOutput(bool hasEnded);
    void addLine(const QString& line);

    QProcess m_process;
    QTextBrowser* m_output;
    QString m_directory; ///< The compiler runs here, as far as the output tells.
};

} // namespace stopline::app
