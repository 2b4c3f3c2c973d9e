#pragma once

#include <QObject>
#include <QSocketNotifier>

#include <functional>
#include <termios.h>

namespace stopline::app {

/// Reads lines with GNU Readline from the event loop. Ctrl+C arrives as a key, because a SIGINT from the
/// terminal would also reach the launcher. Readline has global state, so there can be only one editor. The
/// prompt owns it.
class LineEditor : public QObject {
    Q_OBJECT
  public:
    /// Returns the words that may follow the text before the cursor's word.
    using Completer = std::function<QStringList(const QString& before)>;
    LineEditor(const QString& historyFile, Completer completer);
    ~LineEditor() override;

    /// Reads one line. Input is queued from then until the next call. It replaces a read() that is under way.
    void read(const QString& prompt);
    /// Reads the answer to a question instead, also in the middle of read(), whose prompt returns afterwards.
    /// Ctrl+C and the end of the input give an empty answer. Input that was typed ahead is discarded.
    void ask(const QString& prompt, std::function<void(const QString&)> answer);
    [[nodiscard]] bool asking() const { return static_cast<bool>(m_answer); }
    [[nodiscard]] bool onTerminal() const { return m_terminal.has_value(); }
    /// Prints above the line that is being edited.
    void print(const std::function<void()>& write);

  signals:
    void entered(const QString& line);
    void interrupted();
    void ended();
    /// The terminal has gone. No line follows.
    void hungUp();

  private:
    void showPrompt(const QString& prompt);
    void receive();
    void feed();
    void finishLine(char* line);
    void setTerminal(bool editing);
    char* nextCompletion(const char* word, int state);

    QByteArray m_historyFile;
    Completer m_completer;
    QSocketNotifier m_notifier;
    /// The terminal's original mode. It is empty if the input is not a terminal.
    std::optional<termios> m_terminal;
    QByteArray m_input;
    QStringList m_completions;
    std::optional<QString> m_prompt; ///< The prompt of the read() that is under way.
    std::function<void(const QString&)> m_answer;
    bool m_reading = false;
    bool m_endOfInput = false;
};

} // namespace stopline::app
