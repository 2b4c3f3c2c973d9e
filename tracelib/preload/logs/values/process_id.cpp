#include "tracelib/preload/logs/values/process_id.h"

#include "tracelib/format/logs/tagged_values.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <charconv>
#include <climits>
#include <cstdio>
#include <cstring>
#include <string_view>
#include <sys/wait.h>

namespace stopline::preload {

namespace {

struct ProcessIds {
    pid_t real;       ///< This is the live process for which the choice was made.
    pid_t recorded;   ///< It is 0 unless the program sees it.
    bool jobHasGiven; ///< Any id that the program knows may be a recorded one.
    std::atomic<bool> hasAsked;
    std::atomic<bool> isAskNoted;
    std::atomic<bool> isEscapeNoted;
};
constinit ProcessIds processIds{};

enum class PidCaller : std::uint8_t {
    Runtime, ///< It uses the id only to deal with the system, so it gets the real one.
    Program,
    Unseen, ///< It is the program's, and can pass the id to a function that has no wrapper.
};

/// Before glibc 2.34, its separate libraries ask for the id too. librt signals the end of each aio request.
bool isDriverOrRuntime(std::string_view path) {
    const std::string_view name = path.substr(std::min(path.rfind('/') + 1, path.size()));
    constexpr std::string_view kPrefixes[] = {
        "libcuda",    "libnvidia", "libnccl", "libamdhip", "libhsa",  "libze_",     "libomp",
        "libiomp",    "libgomp",   "libpsm",  "libnuma",   "libasan", "libtsan",    "libcrypto",
        "libsystemd", "libmunge",  "libnss_", "librt.",    "librt-",  "libpthread", "libanl"};
    return std::ranges::any_of(kPrefixes, [name](std::string_view one) { return name.starts_with(one); });
}

bool importsUnseenPidUse(const DynamicModule& module) {
    constexpr std::string_view kFunctions[] = {"syscall",
                                               "gettid",
                                               "tgkill",
                                               "ptrace",
                                               "pidfd_open",
                                               "prlimit",
                                               "prlimit64",
                                               "setpgid",
                                               "getsid",
                                               "clone",
                                               "sched_setparam",
                                               "sched_setscheduler",
                                               "process_vm_readv",
                                               "process_vm_writev",
                                               "clock_getcpuclockid"};
    bool found = false;
    module.changeImports([&](const Symbol& symbol, Word address) {
        found = found || std::ranges::find(kFunctions, module.nameOf(symbol)) != std::end(kFunctions);
        return address;
    });
    return found;
}

PidCaller kindOfPidCaller(const void* caller) {
    static constinit Memo<64> known{};
    return static_cast<PidCaller>(known.get(mixKey(1, toWord(caller)), [caller] {
        const LoadedModule loaded = moduleAt(toWord(caller));
        PidCaller kind = PidCaller::Program;
        if (loaded.path != nullptr && (isMpisOwn(loaded.path) || isDriverOrRuntime(loaded.path))) {
            kind = PidCaller::Runtime;
        } else if (loaded.path != nullptr) {
            // Python imports every function of the system, whether or not a script uses it.
            const DynamicModule module(loaded);
            const bool isInterpreter = module.find({"Py_Initialize"}) != nullptr;
            kind = !isInterpreter && importsUnseenPidUse(module) ? PidCaller::Unseen : kind;
        }
        return static_cast<std::uint64_t>(kind);
    }));
}

bool isProgramsCall() {
    return thread.depth == 0 && !thread.inLibrary && !rank.replays();
}

void noteOnce(std::atomic<bool>& isNoted, trace::ValueTag tag, pid_t payload) {
    const bool isMain = isMainThread();
    const bool canNote = isMain ? valuesConcernHere() : valueLog.noting && rank.owner;
    if (!canNote || isNoted.exchange(true)) {
        return;
    }
    const KeepErrno keep;
    if (isMain) {
        valueLog.busy = true;
    }
    noteValue(trace::kTaggedValue, trace::taggedValue(tag, payload));
    if (isMain) {
        valueLog.busy = false;
    }
}

void noteEscape() {
    noteOnce(processIds.isEscapeNoted, trace::ValueTag::PidEscapes, 0);
}

void notePidRefusal() {
    if (rank.owner && rank.header != nullptr) {
        rank.header->alsoNoted |= trace::kRefusedPid;
    }
}

/// The program has the ids of these from the system, so they are never recorded ones.
bool isSelfOrRelative(pid_t pid) {
    siginfo_t child{};
    return pid <= 1 || pid == processIds.real || pid == kernel(SYS_getpid) || pid == kernel(SYS_getppid) ||
           pid == kernel(SYS_getpgid, 0) || kernel(SYS_tgkill, kernel(SYS_getpid), pid, 0) == 0 ||
           kernel(SYS_waitid, P_PID, pid, &child, WEXITED | WNOHANG | WNOWAIT, 0) == 0;
}

/// The id of another process may be one that a peer has sent. Returns false if the call must be refused.
bool mayAimAt(pid_t pid) {
    if (processIds.real == 0 || !isProgramsCall() || isSelfOrRelative(pid)) {
        return true;
    }
    noteEscape();
    if (processIds.jobHasGiven) {
        notePidRefusal();
    }
    return !processIds.jobHasGiven;
}

/// Returns 0 unless the whole text is a number.
pid_t pidInText(std::string_view text) {
    pid_t pid = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), pid);
    return error == std::errc() && end == text.data() + text.size() ? pid : 0;
}

/// Removes the text up to the end of its first number. Returns 0 if it has none that can be an id.
pid_t takePidFromText(std::string_view& text) {
    constexpr std::string_view kDigits = "0123456789";
    text.remove_prefix(std::min(text.find_first_of(kDigits), text.size()));
    const std::string_view digits = text.substr(0, text.find_first_not_of(kDigits));
    text.remove_prefix(digits.size());
    return pidInText(digits);
}

/// The id can occur twice, as in /proc/ID/task/ID. It is not inlined, because of its stack space.
[[gnu::noinline]] long withTranslatedPath(std::string_view path, Call<const char*> call) {
    constexpr std::size_t kMostDigits = 10;
    char translated[PATH_MAX];
    char* end = translated;
    while (!path.empty()) {
        path.remove_prefix(1);
        const std::string_view name = path.substr(0, path.find('/'));
        path.remove_prefix(name.size());
        if (std::size_t(std::end(translated) - end) < std::max(name.size(), kMostDigits) + 2) {
            errno = ENAMETOOLONG;
            return -1;
        }
        *end++ = '/';
        if (pidInText(name) == processIds.recorded) {
            end += std::snprintf(end, kMostDigits + 1, "%d", processIds.real);
        } else {
            end = std::ranges::copy(name, end).out;
        }
    }
    *end = '\0';
    return call(translated);
}

} // namespace

void choosePid(const trace::MappingHeader& header) {
    const auto own = static_cast<pid_t>(kernel(SYS_getpid));
    // The program must not see its id change, so an interpreter keeps the choice from its start.
    const bool isChosen = processIds.real == own && (processIds.recorded != 0 || processIds.hasAsked);
    if (!isChosen) {
        processIds.real = own;
        processIds.recorded = 0;
        const bool isRank = rank.owner || valueLog.following.on; // and not a command of a wrapper script
        processIds.jobHasGiven = isRank && (header.alsoNoted.load() & trace::kGivesPids) != 0;
    }
    if (!isChosen && processIds.jobHasGiven && valueLog.following.on) {
        const pid_t recorded = trace::pidUseOf(valueLog.following.fromStart).pid;
        const bool isFree = recorded > 1 && kernel(SYS_getpgid, recorded) == -ESRCH;
        processIds.recorded = isFree || recorded == own ? recorded : 0;
    }
    if (processIds.recorded != 0 && rank.owner) {
        rank.header->alsoNoted |= trace::kHasRecordedPid;
    }
}

pid_t pidForCaller(const void* caller, pid_t own) {
    const bool isRank = rank.replays() ? rank.owner : own == processIds.real;
    if (!isRank || thread.depth != 0 || (rank.replays() && processIds.recorded == 0)) {
        return own;
    }
    const PidCaller kind = kindOfPidCaller(caller);
    if (kind == PidCaller::Runtime) {
        return own;
    }
    const pid_t shown = processIds.recorded != 0 ? processIds.recorded : own;
    processIds.hasAsked.store(true, std::memory_order_relaxed);
    if (!rank.replays()) {
        noteOnce(processIds.isAskNoted, trace::ValueTag::ProcessId, shown);
        if (kind == PidCaller::Unseen) {
            noteEscape();
        }
    }
    return shown;
}

pid_t pidOfProgram() {
    return processIds.recorded != 0 ? processIds.recorded : rank.pid;
}

pid_t toRealPid(pid_t pid) {
    if (processIds.recorded == 0 || (pid != processIds.recorded && pid != -processIds.recorded)) {
        return pid;
    }
    return pid > 0 ? processIds.real : -processIds.real;
}

long withRealPid(pid_t pid, Call<pid_t> call) {
    const pid_t real = rank.replays() && pid == rank.shownPid() ? rank.pid : toRealPid(pid);
    const pid_t target = real < 0 && real != INT_MIN ? -real : real;
    // A rank that runs alone has its ids from the data log, and nothing else confines it.
    const bool runsAlone = rank.replays() && !rank.dataControl->descendsFromLive();
    if (runsAlone && target != rank.pid && !isSelfOrRelative(target)) {
        return 0;
    }
    if (!mayAimAt(target)) {
        errno = ESRCH;
        return -1;
    }
    return call(real);
}

long withRealProcPath(const char* path, Call<const char*> call) {
    constexpr std::string_view kProc = "/proc/";
    if (path == nullptr || std::strncmp(path, kProc.data(), kProc.size()) != 0) {
        return call(path);
    }
    const std::string_view rest = path + kProc.size();
    if (!mayAimAt(toRealPid(pidInText(rest.substr(0, rest.find('/')))))) {
        errno = ENOENT;
        return -1;
    }
    return processIds.recorded != 0 ? withTranslatedPath(path, call) : call(path);
}

bool mayStartCommand(const char* command) {
    constexpr pid_t kLeastPeer = 100; // smaller numbers are common in commands
    if (command == nullptr || processIds.real == 0 || !isProgramsCall()) {
        return true;
    }
    // A number in a command can also be a part of a file's name, so it cannot be translated.
    for (std::string_view rest = command; !rest.empty();) {
        const pid_t number = takePidFromText(rest);
        if (number != 0 && number == processIds.recorded && number != processIds.real) {
            noteEscape();
            notePidRefusal();
            errno = ESRCH;
            return false;
        }
        if (number == processIds.real || (number >= kLeastPeer && kernel(SYS_getpgid, number) >= 0)) {
            noteEscape();
        }
    }
    return true;
}

bool mayStartCommand(char* const* arguments) {
    for (; arguments != nullptr && *arguments != nullptr; ++arguments) {
        if (!mayStartCommand(*arguments)) {
            return false;
        }
    }
    return true;
}

void notePidInName(const char* name) {
    for (std::string_view rest = name; processIds.real != 0 && isProgramsCall() && !rest.empty();) {
        if (takePidFromText(rest) == processIds.real) {
            noteEscape();
        }
    }
}

void notePidInFork() {
    if (processIds.hasAsked.load(std::memory_order_relaxed) && isProgramsCall()) {
        noteEscape();
    }
}

} // namespace stopline::preload
