#include "app/commands/job_output.h"

#include "gdbmi/base/process/descriptors.h"

#include <unistd.h>

#include <atomic>

namespace stopline::app {

namespace {

std::atomic<bool>& hasUnfinishedLine(const std::FILE* stream) {
    static const bool isShared = process::ownOutputsShareFile();
    static std::atomic<bool> inOutput = false;
    static std::atomic<bool> inErrors = false;
    return stream == stdout || isShared ? inOutput : inErrors;
}

} // namespace

void passOutput(int stream, const QByteArray& bytes) {
    std::FILE* to = stream == STDOUT_FILENO ? stdout : stderr;
    std::fwrite(bytes.constData(), 1, std::size_t(bytes.size()), to);
    std::fflush(to);
    if (!bytes.isEmpty()) {
        hasUnfinishedLine(to) = !bytes.endsWith('\n');
    }
}

void beginOwnLine(std::FILE* stream) {
    if (hasUnfinishedLine(stream).exchange(false)) {
        std::fputc('\n', stream);
        std::fflush(stream);
    }
}

} // namespace stopline::app
