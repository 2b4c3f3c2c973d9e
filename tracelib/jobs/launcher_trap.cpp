// Preloaded into all processes of the command of `--each-job`. It replaces a launcher by Stopline before the
// launcher's main() runs, so it does not matter how and by which path the launcher was started.
#include "tracelib/format/each_job.h"

#include <algorithm>
#include <alloca.h>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sys/auxv.h>
#include <unistd.h>

extern "C" [[gnu::weak]] int PMPI_Init(int*, char***);

namespace {

using namespace stopline::jobs;

bool isLauncher(const char* path) {
    const char* slash = std::strrchr(path, '/');
    return std::ranges::count(kLauncherNames, std::string_view(slash != nullptr ? slash + 1 : path)) != 0;
}

/// A script's interpreter, with at most one option, comes before the script's path.
int indexOfName(int count, char** words, const char* path) {
    constexpr int kLatest = 2;
    for (int i = 1; !isLauncher(words[0]) && i < count && i <= kLatest; ++i) {
        if (std::strcmp(words[i], path) == 0) {
            return i;
        }
    }
    return 0;
}

/// Returns if the command has ended meanwhile. The launcher then runs as usual.
void becomeStopline(const char* folder, const char* path, int count, char** words) {
    char stopline[PATH_MAX];
    std::snprintf(stopline, sizeof stopline, "%s/%s", folder, kStoplineLink);
    const int name = indexOfName(count, words, path);
    auto** command = static_cast<const char**>(alloca(sizeof(char*) * std::size_t(count + 4)));
    command[0] = kStoplineLink;
    command[1] = kSubcommand;
    command[2] = path;
    std::copy(words + name, words + count + 1, command + 3);
    ::execv(stopline, const_cast<char**>(command));
}

void noteUnhandled(const char* folder, const char* path) {
    char text[PATH_MAX + 1];
    std::snprintf(text, sizeof text, "%s/%s", folder, kUnhandledFile);
    if (const int file = ::open(text, O_WRONLY | O_APPEND | O_CLOEXEC); file >= 0) {
        const int length = std::snprintf(text, sizeof text, "%.*s\n", PATH_MAX - 1, path);
        [[maybe_unused]] const ssize_t written = ::write(file, text, std::size_t(length));
        ::close(file);
    }
}

[[gnu::constructor]] void trapLauncher(int count, char** words) {
    const int savedErrno = errno;
    const char* folder = std::getenv(kFolderVariable);
    const auto* path = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
    if (folder != nullptr && path != nullptr && count > 0) {
        if (isLauncher(path)) {
            becomeStopline(folder, path, count, words);
        } else if (&PMPI_Init != nullptr) {
            noteUnhandled(folder, path);
        }
    }
    errno = savedErrno;
}

} // namespace
