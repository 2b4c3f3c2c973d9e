#include "replay/agent/containment/supervisor.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/agent/containment/call_rules.h"
#include "replay/protocol/agent_protocol.h"

#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::containment {

namespace {

constexpr int kEndedBySupervisor = 125;
constexpr int kSignalExitBase = 128;

int giveReason(int report, const std::string& reason) {
    [[maybe_unused]] const ssize_t written = ::write(report, reason.data(), reason.size());
    return kEndedBySupervisor;
}

int refuseStart(int report, const char* step) {
    const std::string cause = std::strerror(errno);
    giveReason(report, std::string("was not started, because it cannot be contained here (") + step + ": " +
                           cause + ")");
    return kCannotContain;
}

unsigned debuggerPort() {
    const char* address = std::getenv(agent::kConnectVariable);
    const char* colon = address != nullptr ? std::strrchr(address, ':') : nullptr;
    return colon != nullptr ? static_cast<unsigned>(std::strtoul(colon + 1, nullptr, 10)) : 0;
}

void appendToVariable(const char* name, char separator, const std::string& item) {
    const char* old = std::getenv(name);
    ::setenv(name, (old != nullptr ? old + (separator + item) : item).c_str(), 1);
}

/// Keeps MPI and the sanitizers from effects that would end the job.
void prepareEnvironment(const std::string& sessionFolder) {
    for (const char* name :
         {"OMPI_MCA_orte_tmpdir_base", "PRTE_MCA_prte_tmpdir_base", "PMIX_SYSTEM_TMPDIR"}) {
        ::setenv(name, sessionFolder.c_str(), 1);
    }
    appendToVariable("HWLOC_COMPONENTS", ',', "-gl");        // it connects to the X server
    appendToVariable("HWLOC_COMPONENTS", ',', "-opencl");    // its drivers write to their caches
    appendToVariable("ASAN_OPTIONS", ':', "detect_leaks=0"); // it needs ptrace
}

class Supervisor {
  public:
    Supervisor(FileRules files, int report)
        : m_files(std::move(files)), m_sockets(m_files, debuggerPort()), m_report(report) {
        ::sigfillset(&m_allSignals);
        ::sigprocmask(SIG_BLOCK, &m_allSignals, &m_inheritedMask);
        ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    }

    int run(char** command) {
        m_exitCode = start(command);
        while (!m_exitCode) {
            const int signal = ::sigwaitinfo(&m_allSignals, nullptr);
            if (signal == SIGTERM || signal == SIGINT || signal == SIGHUP || signal == SIGQUIT) {
                m_exitCode = kSignalExitBase + signal;
            }
            handleEvents();
        }
        m_processes.killAll();
        m_files.removeTemporaryFiles();
        return *m_exitCode;
    }

  private:
    /// Returns an exit code if it fails.
    std::optional<int> start(char** command) {
        constexpr process::TraceOptions kOptions{
            .clones = true, .forks = true, .vforks = true, .seccompCalls = true, .diesWithTracer = true};
        std::array<int, 2> gate{};
        if (::pipe2(gate.data(), O_CLOEXEC) != 0) {
            return refuseStart(m_report, "pipe");
        }
        m_launcher = ::fork();
        if (m_launcher < 0) {
            return refuseStart(m_report, "fork");
        }
        if (m_launcher == 0) {
            ::close(gate[1]);
            char go = 0;
            ::_exit(::read(gate[0], &go, 1) == 1 ? becomeLauncher(command) : kEndedBySupervisor);
        }
        m_processes.add(m_launcher);
        std::optional<int> failure;
        if (!process::TracedThread(m_launcher).seize(kOptions) || ::write(gate[1], "!", 1) != 1) {
            failure = refuseStart(m_report, "ptrace");
        }
        ::close(gate[0]);
        ::close(gate[1]);
        return failure;
    }

    int becomeLauncher(char** command) const {
        const rlimit noCore{0, 0}; // a core file could replace that of the user's job
        ::setrlimit(RLIMIT_CORE, &noCore);
        ::setsid();
        ::sigprocmask(SIG_SETMASK, &m_inheritedMask, nullptr);
        if (!installCallFilter()) {
            return refuseStart(m_report, "seccomp");
        }
        ::execvp(command[0], command);
        return giveReason(m_report, std::string("could not be started: ") + std::strerror(errno));
    }

    void handleEvents() {
        while (!m_exitCode) {
            int status = 0;
            const pid_t thread = ::waitpid(-1, &status, __WALL | WNOHANG);
            if (thread <= 0) {
                return;
            }
            if (WIFSTOPPED(status)) {
                m_processes.add(thread);
                handleStop(thread, process::WaitStatus(status));
                continue;
            }
            m_processes.noteEnd(thread);
            if (thread == m_launcher) {
                m_exitCode = WIFEXITED(status) ? WEXITSTATUS(status) : kSignalExitBase + WTERMSIG(status);
            }
        }
    }

    void handleStop(pid_t thread, process::WaitStatus stop) {
        if (stop.event() != process::WaitStatus::Event::Seccomp || allowsCallOf(thread)) {
            process::TracedThread(thread).passOn(stop);
        }
    }

    bool allowsCallOf(pid_t thread) {
        const std::optional<SystemCall> call = SystemCall::of(thread);
        if (!call) {
            return false;
        }
        if (call->number == SYS_clone) { // the file store hides its helpers from debuggers
            return call->setFirstArgument(call->arguments[0] & ~std::uint64_t{CLONE_UNTRACED});
        }
        const Objection objection = checkCall(*call, m_files, m_sockets, m_processes);
        // The arguments of a thread that the launcher has killed meanwhile cannot be read.
        if (objection && SystemCall::of(thread)) {
            m_exitCode = giveReason(m_report, "was ended before it could " + *objection);
        }
        return !objection;
    }

    JobProcesses m_processes;
    FileRules m_files;
    SocketRules m_sockets;
    int m_report;
    sigset_t m_allSignals{};
    sigset_t m_inheritedMask{};
    pid_t m_launcher = 0;
    std::optional<int> m_exitCode;
};

} // namespace

int runContained(const char* store, const char* report, char** command) {
    process::closeDescriptorsFrom(STDERR_FILENO + 1); // writes to open files are not checked
    const int reportFile = ::open(report, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    std::error_code error;
    const std::filesystem::path storeFolder = std::filesystem::canonical(store, error);
    if (reportFile < 0 || error) {
        return refuseStart(reportFile, "file store");
    }
    // The paths of MPI's sockets must be short, so its session folder cannot lie in the store.
    const std::filesystem::path temporary =
        std::filesystem::canonical(std::filesystem::temp_directory_path(error), error);
    std::string sessionFolder = temporary / "stopline-XXXXXX";
    if (error || ::mkdtemp(sessionFolder.data()) == nullptr) {
        return refuseStart(reportFile, "temporary folder");
    }
    prepareEnvironment(sessionFolder);
    const int code = Supervisor(FileRules({storeFolder, sessionFolder}, temporary), reportFile).run(command);
    std::filesystem::remove_all(sessionFolder, error);
    return code;
}

} // namespace stopline::containment
