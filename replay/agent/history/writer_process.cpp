#include "replay/agent/history/writer_process.h"

#include "gdbmi/base/process/descriptors.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/host/agent_hold.h"

#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// The launcher and the recorder wait until the agent's pipes and sockets are closed.
void dropChannels() {
    const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    if (null < 0) {
        throw history::HistoryError::ofSystem("/dev/null cannot be opened");
    }
    for (const int descriptor : process::ownDescriptors()) {
        if (struct stat status{};
            ::fstat(descriptor, &status) == 0 &&
            (S_ISSOCK(status.st_mode) || S_ISFIFO(status.st_mode) || ::isatty(descriptor) != 0)) {
            ::dup2(null, descriptor);
        }
    }
}

void becomeWriter(const char* name, pid_t agent) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != agent) {
        ::_exit(1);
    }
    ::prctl(PR_SET_NAME, name);
    ::setpgid(0, 0); // the launcher's signals are for the rank
    for (const int number : {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT}) {
        ::signal(number, SIG_DFL); // the agent's handlers would clean up for the agent
    }
    dropChannels();
}

} // namespace

void WriterFailure::set(const char* text, bool lacksRoom) {
    std::snprintf(why, sizeof why, "%s", text);
    isLackOfRoom = lacksRoom;
}

WriterProcess::WriterProcess(const char* name, WriterFailure& failure, const std::function<void()>& work)
    : m_failure(failure) {
    failure = {};
    const pid_t agent = ::getpid();
    m_pid = ::fork();
    if (m_pid < 0) {
        failure.set("its writer cannot be started (check ulimit -u)", false);
    }
    if (m_pid != 0) {
        return;
    }
    try {
        becomeWriter(name, agent);
        work();
    } catch (const history::HistoryError& error) {
        failure.set(error.what(), error.isLackOfRoom());
    } catch (const std::exception& error) {
        failure.set(error.what(), false);
    }
    ::_exit(0);
}

WriterProcess::~WriterProcess() {
    if (m_pid > 0) {
        ::kill(m_pid, SIGKILL);
    }
}

void WriterProcess::reaped(pid_t pid, int status) {
    if (pid != m_pid) {
        return;
    }
    m_pid = 0;
    if (status != 0) {
        m_failure.set("its writer was killed", false);
    }
}

void WriterProcess::awaitEnd(std::int64_t patienceNs) {
    for (const std::int64_t deadline = monotonicNs() + patienceNs; !isOver() && monotonicNs() < deadline;) {
        int status = 0;
        if (::waitpid(m_pid, &status, WNOHANG) != 0) {
            reaped(m_pid, status);
        } else {
            ::usleep(1000);
        }
    }
}

} // namespace stopline::agent
