// resources/docs/internals/preload-rules.md lists the waits of the live job that have a time limit.
#pragma once

#include <cerrno>
#include <cstdlib>
#include <string_view>
#include <sys/syscall.h>
#include <sys/uio.h>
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
    const auto part = [](std::string_view text) {
        return iovec{const_cast<char*>(text.data()), text.size()};
    };
    const iovec line[] = {part(kPrefix), part(awaited), part("\n")};
    const int savedErrno = errno;
    ::syscall(SYS_writev, STDERR_FILENO, line, std::size(line));
    errno = savedErrno;
}

} // namespace stopline::trace
