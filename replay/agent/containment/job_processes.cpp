#include "replay/agent/containment/job_processes.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/threads.h"

#include <csignal>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::containment {

void JobProcesses::add(pid_t thread) {
    m_living.insert(thread);
    m_seen.insert(thread);
}

bool JobProcesses::includes(pid_t process) {
    return process::tracerOf(process) == ::getpid() || process::hasEnded(process);
}

Objection JobProcesses::checkTarget(pid_t target) const {
    const bool isOwnGroup = target < -1 && m_seen.contains(-target) && includes(-target);
    if (target == 0 || isOwnGroup || (target > 0 && includes(target))) {
        return std::nullopt;
    }
    return "act on a process outside the job";
}

Objection JobProcesses::checkSegment(int id) const {
    shmid_ds segment{};
    if (::shmctl(id, IPC_STAT, &segment) != 0 || m_seen.contains(segment.shm_cpid)) {
        return std::nullopt;
    }
    return "use the shared memory of another program";
}

void JobProcesses::killAll() {
    for (const pid_t thread : m_living) {
        if (process::tracerOf(thread) == ::getpid()) { // a thread that has called exec has given up its id
            ::kill(thread, SIGKILL);
        }
    }
    // A process that has just been forked reports its first stop now.
    int status = 0;
    for (pid_t thread = ::waitpid(-1, &status, __WALL); thread > 0; thread = ::waitpid(-1, &status, __WALL)) {
        if (WIFSTOPPED(status)) {
            ::kill(thread, SIGKILL);
        }
    }
    m_living.clear();
}

} // namespace stopline::containment
