#include "app/commands/terminal_consent.h"

#include "app/commands/record_main.h"
#include "replay/debugger/job/launch/run_consent.h"
#include "replay/debugger/job/stored/stored_rank.h"

#include <QFile>

#include <array>
#include <cstdio>
#include <termios.h>
#include <tuple>
#include <unistd.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// Discards what was typed ahead. Ctrl+C ends the line, because the signal would wait for the event loop.
bool agreesAtTerminal(QString question) {
    termios before{};
    if (::tcgetattr(STDIN_FILENO, &before) != 0) {
        return false;
    }
    termios asking = before;
    asking.c_cc[VEOL] = before.c_cc[VINTR];
    asking.c_cc[VINTR] = _POSIX_VDISABLE;
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &asking);
    std::fprintf(stderr, "\r\033[K%s\nRun? (y or [n]) ",
                 qUtf8Printable(question.replace(u"\n\n"_s, u"\n"_s)));
    std::array<char, 4096> typed{};
    const ssize_t count = ::read(STDIN_FILENO, typed.data(), typed.size());
    ::tcsetattr(STDIN_FILENO, TCSANOW, &before);
    const QByteArray word = QByteArray(typed.data(), count > 0 ? count : 0).trimmed().toLower();
    return word == "y" || word == "yes";
}

} // namespace

TerminalConsent::TerminalConsent()
    : m_attended(::isatty(STDERR_FILENO) != 0 && ::tcgetpgrp(STDIN_FILENO) == ::getpgrp()) {
    replay::RunConsent::setAsker([this](const QString& question, const replay::RunConsent::Answer& answer) {
        const bool isFirst = !m_refused;
        const bool yes = agrees(question);
        if (!yes && isFirst && m_attended) {
            say(u"cancelled; nothing has run from that recording."_s);
        }
        answer(yes);
    });
}

bool TerminalConsent::agrees(const QString& question) {
    if (!m_refused && !m_attended) {
        say(replay::RunConsent::refusalOf(question));
    }
    m_refused = m_refused || !m_attended || !agreesAtTerminal(question);
    return !m_refused;
}

TerminalConsent::~TerminalConsent() {
    replay::RunConsent::setAsker({});
}

/// The later use of the file reports its faults.
void TerminalConsent::askAhead(const QString& path) const {
    replay::RecordingFile file;
    if (path.isEmpty() ||
        !replay::readRecordingFile(QFile::encodeName(path).toStdString(), file, replay::BlocksIn::File)
             .empty() ||
        !replay::RunConsent(path, file).needsAnswer()) {
        return;
    }
    replay::AloneOptions options;
    options.rank = 0;
    options.ignoreSends = true;
    QString error;
    if (const auto rank = replay::StoredRank::unpack(path, file, options, error)) {
        std::ignore = rank->consent().requestNow(rank->launchLine());
    }
}

} // namespace stopline::app
