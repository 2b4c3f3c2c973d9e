#include "app/prompt/progress_line.h"

#include <cstdio>
#include <sys/ioctl.h>
#include <unistd.h>

namespace stopline::app {

ProgressLine::ProgressLine() {
    m_timer.setInterval(std::chrono::milliseconds(500));
    m_timer.callOnTimeout([this] { draw(); });
}

void ProgressLine::set(const QString& text) {
    m_text = text.simplified();
    if (m_text.isEmpty()) {
        m_timer.stop();
        erase();
    } else if (!m_timer.isActive() && isatty(STDERR_FILENO) != 0) {
        m_timer.start();
    }
}

void ProgressLine::erase() {
    if (m_drawn > 0) {
        std::fprintf(stderr, "\r%*s\r", std::exchange(m_drawn, 0), "");
    }
}

void ProgressLine::draw() {
    winsize size{};
    const int columns = ioctl(STDERR_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
    // A line that wraps could not be erased.
    const QString line = QStringLiteral("%1 (Ctrl+C cancels)").arg(m_text).left(columns - 1);
    erase();
    std::fputs(line.toLocal8Bit().constData(), stderr);
    m_drawn = int(line.size());
}

} // namespace stopline::app
