// resources/docs/internals/preload.md lists the waits of the live job that have a time limit.
#pragma once

#include <cerrno>
#include <cstdlib>
#include <string_view>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::trace {

/// With STOPLINE_REPORT_TIMEOUTS=1, prints that a wait has reached its limit. It keeps errno and takes no
/// lock, so a signal handler may call it.
[[gnu::cold]] inline void reportTimeout(std::string_view awaited) {
    const char* setting = std::getenv("STOPLINE_REPORT_TIMEOUTS");
    if (setting == nullptr || std::string_view(setting) != "1") {
        return;
    }
    constexpr std::string_view kPrefix = "stopline: time-out while waiting for ";
    char line[160];
    std::size_t size = kPrefix.copy(line, kPrefix.size());
    size += awaited.copy(line + size, sizeof line - size - 1);
    line[size++] = '\n';
    const int savedErrno = errno;
    ::syscall(SYS_write, STDERR_FILENO, line, size);
    errno = savedErrno;
}

} // namespace stopline::trace
