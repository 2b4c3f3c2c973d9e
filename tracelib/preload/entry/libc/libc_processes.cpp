// Child processes. A replay starts none: their ids, output and exit codes come from the log.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/second_wrapper.h"
#include "tracelib/preload/entry/libc/programs.h"
#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/logs/values/process_id.h"

#include <csignal>
#include <cstdlib>
#include <sched.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

using namespace stopline::preload;

namespace {

/// The call gives the result `refusal` instead, unless that is 0.
int startProgram(const char* function, const char* command, pid_t* child, int refusal, Call<> call) {
    InputCall input(function);
    const LibraryScope scope;
    const auto start = [&] { return refusal != 0 ? refusal : call(); };
    return static_cast<int>(input.named(command).changes().run(start, Filled::object(child)));
}

#define STOPLINE_SPAWN_PARAMETERS                                                                            \
    pid_t *child, const char *path, const posix_spawn_file_actions_t *actions,                               \
        const posix_spawnattr_t *attributes, char *const *arguments, char *const *environment
#define STOPLINE_SPAWN_ARGUMENTS child, path, actions, attributes, arguments, environment
using SpawnFunction = int(STOPLINE_SPAWN_PARAMETERS);

int spawnInView(SpawnFunction* next, files::Search search, STOPLINE_SPAWN_PARAMETERS) {
    const char* const function = search == files::Search::Yes ? "posix_spawnp" : "posix_spawn";
    return startProgram(function, path, child, mayStartCommand(mayBeNull(arguments)) ? 0 : ESRCH, [&] {
        const long result = files::withProgram(path, search, [&](const char* used) {
            return next(child, used, actions, attributes, arguments, environment);
        });
        return result < 0 ? errno : result; // posix_spawn returns its error instead of setting errno
    });
}

/// A rank that runs alone has really started the children that precede its data log, such as a helper that an
/// interpreter forks before it loads MPI. They have other ids than in the log. They also get nothing that the
/// rank sends them later, so they may never end by themselves.
class EarlyChild {
  public:
    EarlyChild(InputCall& input, pid_t child) {
        siginfo_t info{};
        if (child > 0 && input.active() && rank.replays() && !rank.dataControl->descendsFromLive() &&
            kernel(SYS_waitid, P_PID, child, &info, WEXITED | WNOHANG | WNOWAIT, 0) == 0) {
            m_pid = child;
            input.changes();
        }
    }

    /// Follows a wait that has reported the child `reported`, or none. Returns the id that the program knows.
    [[nodiscard]] pid_t settle(const InputCall& input, long reported, bool hasEnded) const {
        if (m_pid == 0 || reported <= 0 || !input.replayed()) {
            return static_cast<pid_t>(reported);
        }
        if (hasEnded) {
            kernel(SYS_kill, m_pid, SIGKILL);
        }
        return m_pid;
    }

  private:
    pid_t m_pid = 0;
};

bool reportsEnd(long result, const int* status) {
    return result > 0 && (status == nullptr || WIFEXITED(*status) || WIFSIGNALED(*status));
}

} // namespace

STOPLINE_EXPORT int system(const char* command) {
    return startProgram("system", command, nullptr, mayStartCommand(command) ? 0 : -1,
                        [&] { return STOPLINE_NEXT(system)(command); });
}

STOPLINE_EXPORT int posix_spawn(STOPLINE_SPAWN_PARAMETERS) {
    return spawnInView(STOPLINE_NEXT(posix_spawn), files::Search::No, STOPLINE_SPAWN_ARGUMENTS);
}

STOPLINE_EXPORT int posix_spawnp(STOPLINE_SPAWN_PARAMETERS) {
    return spawnInView(STOPLINE_NEXT(posix_spawnp), files::Search::Yes, STOPLINE_SPAWN_ARGUMENTS);
}

// The versions before glibc 2.15 pass a file of unknown format to the shell.
STOPLINE_SECOND_WRAPPER(oldSpawn, int, (STOPLINE_SPAWN_PARAMETERS), "posix_spawn") {
    return spawnInView(oldSpawn.next<SpawnFunction>(), files::Search::No, STOPLINE_SPAWN_ARGUMENTS);
}

STOPLINE_SECOND_WRAPPER(oldSpawnp, int, (STOPLINE_SPAWN_PARAMETERS), "posix_spawnp") {
    return spawnInView(oldSpawnp.next<SpawnFunction>(), files::Search::Yes, STOPLINE_SPAWN_ARGUMENTS);
}

STOPLINE_EXPORT pid_t fork() noexcept {
    notePidInFork();
    return static_cast<pid_t>(InputCall("fork").run([] { return STOPLINE_NEXT(fork)(); }));
}

STOPLINE_EXPORT pid_t wait4(pid_t child, int* status, int options, rusage* usage) noexcept {
    InputCall input("wait");
    const EarlyChild early(input, child);
    const long result = input.of(child).sleeps().run(
        [&] { return STOPLINE_NEXT(wait4)(child, status, options, usage); }, Filled::object(status));
    input.exchange(usage, result > 0 && usage != nullptr ? sizeof *usage : 0);
    return early.settle(input, result, reportsEnd(result, status));
}

/// Before glibc 2.31 this can be cancelled, and wait4 cannot.
STOPLINE_EXPORT pid_t waitpid(pid_t child, int* status, int options) {
    InputCall input("wait");
    const EarlyChild early(input, child);
    const long result = input.of(child).sleeps().run(
        [&] { return STOPLINE_NEXT(waitpid)(child, status, options); }, Filled::object(status));
    return early.settle(input, result, reportsEnd(result, status));
}

STOPLINE_EXPORT pid_t wait(int* status) {
    return waitpid(-1, status, 0);
}

STOPLINE_EXPORT int waitid(idtype_t type, id_t id, siginfo_t* info, int options) {
    InputCall input("waitid");
    const EarlyChild early(input, type == P_PID ? static_cast<pid_t>(id) : 0);
    const long result = input.of(id).sleeps().run(
        [&] { return STOPLINE_NEXT(waitid)(type, id, info, options); }, Filled::object(info));
    if (result == 0 && info != nullptr) {
        const bool hasEnded =
            info->si_code == CLD_EXITED || info->si_code == CLD_KILLED || info->si_code == CLD_DUMPED;
        info->si_pid = early.settle(input, info->si_pid, hasEnded);
    }
    return static_cast<int>(result);
}

STOPLINE_EXPORT int kill(pid_t process, int number) noexcept {
    InputCall input("kill");
    process = toRealPid(process);
    if (process == rank.pid || process == rank.shownPid()) {
        process = rank.pid;
        input.deactivate(); // a replay has to run its handler
    }
    // A logged id may belong to another process by now.
    const bool discarded = input.active() && rank.replays();
    const auto send = [number](pid_t real) { return STOPLINE_NEXT(kill)(real, number); };
    return static_cast<int>(input.of(number).run([&] { return discarded ? 0 : withRealPid(process, send); }));
}

STOPLINE_EXPORT int killpg(pid_t group, int number) noexcept {
    return static_cast<int>(
        withRealPid(group, [number](pid_t real) { return STOPLINE_NEXT(killpg)(real, number); }));
}

STOPLINE_EXPORT int sigqueue(pid_t process, int number, sigval value) noexcept {
    return static_cast<int>(
        withRealPid(process, [=](pid_t real) { return STOPLINE_NEXT(sigqueue)(real, number, value); }));
}

STOPLINE_EXPORT int sched_setaffinity(pid_t process, size_t size, const cpu_set_t* set) noexcept {
    return static_cast<int>(
        withRealPid(process, [=](pid_t real) { return STOPLINE_NEXT(sched_setaffinity)(real, size, set); }));
}

// The child of vfork shares the thread's variables, where inInput keeps its calls out of the log.

/// Returns the result of a replayed call, or 0 if the call has to be made.
extern "C" __attribute__((used)) long stoplineBeforeVfork() {
    const long child = rank.replays() ? InputCall("vfork").run([] { return 0; }) : 0;
    thread.inInput = child == 0;
    return child;
}

/// In the parent. `result` is that of the system call.
extern "C" __attribute__((used)) long stoplineAfterVfork(long result) {
    thread.inInput = false;
    errno = result < 0 ? static_cast<int>(-result) : errno;
    result = result < 0 ? -1 : result;
    return rank.replays() ? result : InputCall("vfork").run([result] { return result; });
}
