#include "gdbmi/base/diagnostics/debug_log.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <mutex>
#include <unistd.h>
#include <vector>

namespace stopline::diagnostics {

namespace {

constexpr std::string_view kLogTitle = "Stopline debug log";

struct LogState {
    std::recursive_mutex lock; ///< a sink may log
    LogSink sink;
    std::vector<std::string> secrets;
};

/// Never destroyed, because destructors of static objects may log.
LogState& logState() {
    static auto* state = new LogState;
    return *state;
}

std::string timeOfDay() {
    timespec now{};
    ::clock_gettime(CLOCK_REALTIME, &now);
    const long seconds = now.tv_sec % 86400;
    std::array<char, 48> text{};
    std::snprintf(text.data(), text.size(), "%02ld:%02ld:%02ld.%06ld", seconds / 3600, seconds / 60 % 60,
                  seconds % 60, now.tv_nsec / 1000);
    return text.data();
}

/// Unbuffered, because the log of a session that crashes is the one that matters.
void appendToLogFile(int file, std::string_view source, std::string_view text) {
    const std::string prefix = timeOfDay() + " [" + std::string(source.empty() ? "debugger" : source) + "] ";
    std::string lines;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        lines.append(prefix).append(text.substr(0, end)) += '\n';
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    for (const std::string& secret : logState().secrets) {
        for (std::size_t at = 0; (at = lines.find(secret, at)) != std::string::npos;) {
            lines.replace(at++, secret.size(), "<hidden>");
        }
    }
    for (std::string_view rest = lines; !rest.empty();) {
        const ssize_t written = ::write(file, rest.data(), rest.size());
        if (written < 0 && errno != EINTR) {
            std::fprintf(stderr, "stopline: the debug log ends here: %s\n", std::strerror(errno));
            logState().sink = [](std::string_view, std::string_view) {};
            return;
        }
        rest.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(written, 0)));
    }
}

} // namespace

void setLogSink(LogSink sink) {
    logIsOn = sink != nullptr;
    logState().sink = std::move(sink);
}

void logToFile(int file) {
    setLogSink(
        [file](std::string_view source, std::string_view text) { appendToLogFile(file, source, text); });
    STOPLINE_LOG(kLogTitle, "; times are UTC");
}

void hideInLog(std::string secret) {
    if (logIsOn && !secret.empty()) {
        const std::scoped_lock guard(logState().lock);
        logState().secrets.push_back(std::move(secret));
    }
}

void writeLog(std::string_view source, std::string_view text) {
    const int error = errno;
    const std::scoped_lock guard(logState().lock);
    if (const LogSink sink = logState().sink) {
        sink(source, text);
    }
    errno = error;
}

std::string encodeLogLine(std::string_view source, std::string_view text) {
    return joinText(source, "\n", text);
}

void relayLogLine(std::string_view sender, std::string_view body) {
    if (const std::size_t end = body.find('\n'); end != std::string_view::npos) {
        writeLog(joinText(sender, end > 0 ? " " : "", body.substr(0, end)), body.substr(end + 1));
    }
}

} // namespace stopline::diagnostics
