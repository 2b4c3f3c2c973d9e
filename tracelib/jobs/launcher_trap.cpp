// Preloaded into all processes of the command of `--each-job`. It replaces a launcher by Stopline before the
// launcher's main() runs, so it does not matter how and by which path the launcher was started.
#include "tracelib/format/each_job.h"

#include <algorithm>
#include <alloca.h>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

extern "C" [[gnu::weak]] int PMPI_Init(int*, char***);

/// For a command that replaces ASAN_OPTIONS. A program's own definition takes precedence.
// NOLINTNEXTLINE(bugprone-reserved-identifier): AddressSanitizer looks up this name
extern "C" [[gnu::visibility("default")]] const char* __asan_default_options() {
    return stopline::jobs::kSanitizerOption;
}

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

/// A copy of the environment in one allocation, with Stopline's loader variables in place of the job's. Null
/// on failure.
char** stoplinesEnvironment(const char* folder) {
    char path[PATH_MAX];
    std::snprintf(path, sizeof path, "%s/%s", folder, kLoaderFile);
    const int file = ::open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return nullptr;
    }
    const auto ownBytes = std::size_t(std::max<off_t>(::lseek(file, 0, SEEK_END), 0));
    std::size_t slots = ownBytes + 1;
    std::size_t bytes = ownBytes + 1;
    for (char** entry = environ; *entry != nullptr; ++entry, ++slots) {
        bytes += kHiddenPrefix.size() + std::strlen(*entry) + 1;
    }
    auto** entries = static_cast<char**>(std::calloc(slots * sizeof(char*) + bytes, 1));
    char* text = entries != nullptr ? reinterpret_cast<char*>(entries + slots) : nullptr;
    const bool whole = text != nullptr && ::pread(file, text, ownBytes, 0) == ssize_t(ownBytes);
    ::close(file);
    if (!whole) {
        std::free(static_cast<void*>(entries));
        return nullptr;
    }
    char** next = entries;
    for (const char* end = text + ownBytes; text < end; text += std::strlen(text) + 1) {
        *next++ = text;
    }
    for (char** entry = environ; *entry != nullptr; ++entry) {
        *next++ = text;
        if (std::strncmp(*entry, kLoaderPrefix.data(), kLoaderPrefix.size()) == 0) {
            text = std::ranges::copy(kHiddenPrefix, text).out;
        }
        text = ::stpcpy(text, *entry) + 1;
    }
    return entries;
}

/// There is no way back from an exec, and the job's limits or its container may keep Stopline from loading.
bool canStart(const char* stopline, char** environment) {
    const sighandler_t before = std::signal(SIGCHLD, SIG_DFL); // an ignored child leaves no status
    const pid_t child = ::fork();
    if (child == 0) {
        const rlimit noCore{};
        ::setrlimit(RLIMIT_CORE, &noCore);
        const int nothing = ::open("/dev/null", O_WRONLY);
        if (nothing >= 0 && ::dup2(nothing, STDOUT_FILENO) >= 0 && ::dup2(nothing, STDERR_FILENO) >= 0) {
            ::execle(stopline, kStoplineLink, "--version", nullptr, environment);
        }
        ::_exit(1);
    }
    int status = -1;
    while (child > 0 && ::waitpid(child, &status, 0) < 0 && errno == EINTR) {
    }
    std::signal(SIGCHLD, before);
    return status == 0;
}

void notePlainJob(const char* folder, char** words) {
    char path[PATH_MAX];
    int claim = -1;
    for (int number = 1; claim < 0 && (number == 1 || errno == EEXIST); ++number) {
        std::snprintf(path, sizeof path, "%s/%d.%s", folder, number, kClaimSuffix);
        claim = ::open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR);
    }
    if (claim < 0) {
        std::snprintf(path, sizeof path, "%s/%s", folder, kAllCountedFile);
        ::unlink(path);
        return;
    }
    while (*words != nullptr && ::write(claim, *words, std::strlen(*words) + 1) > 0) {
        ++words;
    }
    ::close(claim);
}

/// Returns if Stopline cannot start, or if the command has ended meanwhile. The launcher then runs as usual.
void becomeStopline(const char* folder, const char* path, int count, char** words) {
    char stopline[PATH_MAX];
    std::snprintf(stopline, sizeof stopline, "%s/%s", folder, kStoplineLink);
    const int name = indexOfName(count, words, path);
    auto** command = static_cast<const char**>(alloca(sizeof(char*) * std::size_t(count + 4)));
    command[0] = kStoplineLink;
    command[1] = kSubcommand;
    command[2] = path;
    std::copy(words + name, words + count + 1, command + 3);
    char** environment = stoplinesEnvironment(folder);
    if (environment != nullptr && canStart(stopline, environment)) {
        ::execve(stopline, const_cast<char**>(command), environment);
    }
    std::free(static_cast<void*>(environment));
    notePlainJob(folder, words + name);
    ::unsetenv(kFolderVariable); // its ranks are no further jobs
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
