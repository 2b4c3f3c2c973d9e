#include "app/prompt/line_editor.h"

#include <QFile>
#include <QTimer>

#include <cstdio>
#include <cstring>
#include <readline/history.h>
#include <readline/readline.h>
#include <unistd.h>

namespace stopline::app {

namespace {

constexpr int kHistoryLines = 1000;
LineEditor* theEditor = nullptr;

} // namespace

LineEditor::LineEditor(const QString& historyFile, Completer completer)
    : m_historyFile(QFile::encodeName(historyFile)), m_completer(std::move(completer)),
      m_notifier(STDIN_FILENO, QSocketNotifier::Read) {
    theEditor = this;
    if (termios mode{}; ::tcgetattr(STDIN_FILENO, &mode) == 0) {
        m_terminal = mode;
    }
    rl_readline_name = "stopline";
    rl_catch_signals = 0;
    rl_change_environment = 0; // the job inherits the environment, and a replay needs the same one
    rl_variable_bind("enable-bracketed-paste", "off"); // pasted lines run one by one
    rl_input_available_hook = [] { return int(!theEditor->m_input.isEmpty()); };
    rl_getc_function = [](FILE* stream) {
        if (theEditor->m_input.isEmpty()) {
            return theEditor->m_endOfInput ? EOF : rl_getc(stream);
        }
        const auto key = static_cast<unsigned char>(theEditor->m_input.front());
        theEditor->m_input.remove(0, 1);
        return int(key);
    };
    rl_attempted_completion_function = [](const char* word, int, int) {
        return rl_completion_matches(
            word, [](const char* text, int state) { return theEditor->nextCompletion(text, state); });
    };
    stifle_history(kHistoryLines);
    read_history(m_historyFile.constData());
    setTerminal(false);
    std::at_quick_exit([] {
        if (theEditor != nullptr && theEditor->m_terminal) {
            ::tcsetattr(STDIN_FILENO, TCSANOW, &*theEditor->m_terminal);
        }
    });
    connect(&m_notifier, &QSocketNotifier::activated, this, &LineEditor::receive);
}

LineEditor::~LineEditor() {
    rl_callback_handler_remove();
    if (m_terminal) {
        ::tcsetattr(STDIN_FILENO, TCSANOW, &*m_terminal);
    }
    theEditor = nullptr;
}

void LineEditor::setTerminal(bool editing) {
    if (!m_terminal) {
        return;
    }
    termios mode = *m_terminal;
    mode.c_cc[VINTR] = _POSIX_VDISABLE;
    mode.c_cc[VSUSP] = _POSIX_VDISABLE;
    mode.c_cc[VMIN] = 1;
    mode.c_lflag &= ~tcflag_t(editing ? ICANON : ICANON | ECHO); // Readline echoes only if the terminal did
    ::tcsetattr(STDIN_FILENO, TCSANOW, &mode);
}

void LineEditor::read(const QString& prompt) {
    m_prompt = prompt;
    if (!asking()) {
        showPrompt(prompt);
    }
}

void LineEditor::ask(const QString& prompt, std::function<void(const QString&)> answer) {
    m_input.clear();
    m_answer = std::move(answer);
    showPrompt(prompt);
}

void LineEditor::showPrompt(const QString& prompt) {
    if (m_reading) {
        rl_clear_visible_line();
        rl_callback_handler_remove();
    }
    m_reading = true;
    setTerminal(true);
    rl_callback_handler_install(prompt.toLocal8Bit().constData(),
                                [](char* line) { theEditor->finishLine(line); });
    feed();
}

void LineEditor::receive() {
    std::array<char, 4096> bytes{};
    const ssize_t count = ::read(STDIN_FILENO, bytes.data(), bytes.size());
    if (count > 0) {
        m_input.append(bytes.data(), count);
    } else if (count == 0 || (errno != EINTR && errno != EAGAIN)) {
        m_notifier.setEnabled(false);
        if (m_terminal) { // there, Ctrl+D arrives as a key
            emit hungUp();
            return;
        }
        m_endOfInput = true;
    }
    if (const qsizetype at = m_terminal ? m_input.lastIndexOf(char(m_terminal->c_cc[VINTR])) : -1; at >= 0) {
        m_input.remove(0, at + 1);
        std::puts("^C");
        if (asking()) {
            rl_callback_sigcleanup();
            finishLine(nullptr);
            return;
        }
        if (m_reading) {
            rl_callback_sigcleanup();
            rl_replace_line("", 1);
            rl_on_new_line();
            rl_redisplay();
        }
        emit interrupted();
    }
    feed();
}

void LineEditor::feed() {
    while (m_reading && (m_endOfInput || !m_input.isEmpty())) {
        rl_callback_read_char();
    }
}

void LineEditor::finishLine(char* line) {
    const std::unique_ptr<char, void (*)(void*)> owned(line, std::free);
    m_reading = false;
    rl_callback_handler_remove();
    setTerminal(false);
    if (asking()) {
        QTimer::singleShot(0, this, [this, text = QString::fromLocal8Bit(line)] {
            std::exchange(m_answer, {})(text);
            if (m_prompt && !asking()) {
                showPrompt(*m_prompt);
            }
        });
        return;
    }
    m_prompt.reset();
    if (line == nullptr) {
        std::puts("quit");
        QTimer::singleShot(0, this, &LineEditor::ended);
        return;
    }
    const HIST_ENTRY* last = history_get(history_base + history_length - 1);
    if (m_terminal && *line != '\0' && (last == nullptr || std::strcmp(last->line, line) != 0)) {
        add_history(line);
        write_history(m_historyFile.constData());
    }
    QTimer::singleShot(0, this, [this, text = QString::fromLocal8Bit(line)] { emit entered(text); });
}

void LineEditor::print(const std::function<void()>& write) {
    const bool editing = m_reading && m_terminal;
    if (editing) {
        rl_clear_visible_line();
        std::fflush(stdout);
    }
    write();
    if (editing) {
        rl_forced_update_display();
    }
}

char* LineEditor::nextCompletion(const char* word, int state) {
    if (state == 0) {
        m_completions = m_completer(
            QString::fromLocal8Bit(rl_line_buffer, rl_point - qsizetype(std::strlen(word))).trimmed());
        m_completions.removeIf(
            [start = QString::fromLocal8Bit(word)](const QString& one) { return !one.startsWith(start); });
    }
    return m_completions.isEmpty() ? nullptr : ::strdup(m_completions.takeFirst().toLocal8Bit().constData());
}

} // namespace stopline::app
