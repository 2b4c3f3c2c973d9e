// stopline-agent: started by the MPI launcher in place of each rank's program, which it then starts itself.
#include "gdbmi/base/process/host_facts.h"
#include "replay/agent/containment/supervisor.h"
#include "replay/protocol/host/launcher_files.h"
#include "replay/protocol/optional_agent.h"
#include "tracelib/format/mapping.h"
#include "replay/agent/connection/agent_diagnostics.h"
#include "replay/agent/connection/remote_dial.h"
#include "replay/agent/connection/step_server.h"
#include "replay/protocol/step_protocol.h"
#include "replay/protocol/link_timeout.h"
#include "tracelib/files/store_lease.h"
#include "replay/agent/agent_session.h"
#include "replay/protocol/history/joint_protocol.h"
#include "replay/agent/history/rank_replay.h"
#include "replay/agent/history/replay_group.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <limits.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sched.h>
#include <unistd.h>
#include <utility>

namespace {

using namespace stopline;
using namespace stopline::agent;

constexpr int kConfigMs = 30'000;
constexpr std::int64_t kConfigMsPerRank = 1000; ///< the debugger may share its processors with the whole job
constexpr int kMostConfigMs = 600'000;

int complain(const std::string& text) {
    std::fprintf(stderr, "stopline-agent: %s\n", text.c_str());
    return 1;
}

/// Ends an agent whose window has gone. What it says may be the end of a launcher that writes to nobody any
/// more, and that launcher then leaves its files behind.
int giveUp(const std::string& text, pid_t launcher) {
    complain(text);
    constexpr int kPatienceMs = 1000;
    constexpr int kStepMs = 20;
    for (int waited = 0; waited < kPatienceMs; waited += kStepMs) {
        if (::getppid() != launcher || launcher == 1) { // it may have died before this agent was asked
            removeLauncherFiles({}, true);
            break;
        }
        ::usleep(kStepMs * 1000);
    }
    return 1;
}

std::string hostName() {
    char name[HOST_NAME_MAX + 1] = {};
    return ::gethostname(name, sizeof name - 1) == 0 ? name : "unknown";
}

std::string workingDirectory() {
    char path[PATH_MAX] = {};
    return ::getcwd(path, sizeof path) != nullptr ? path : "";
}

/// Blocks what must not end the agent by surprise and gives it a descriptor. Synchronous faults stay deadly.
int takeSignals(sigset_t& before) {
    sigset_t taken;
    sigfillset(&taken);
    for (const int number : {SIGSEGV, SIGBUS, SIGILL, SIGFPE}) {
        sigdelset(&taken, number);
    }
    ::sigprocmask(SIG_BLOCK, &taken, &before);
    return ::signalfd(-1, &taken, SFD_CLOEXEC | SFD_NONBLOCK);
}

/// Becomes the program, as if there had been no agent: what was spawned must not fail for want of a debugger.
[[noreturn]] void becomeProgram(char** words, const sigset_t& mask) {
    ::unsetenv(kConnectVariable);
    ::unsetenv(kTokenVariable);
    ::prctl(PR_SET_PDEATHSIG, 0);
    ::prctl(PR_SET_CHILD_SUBREAPER, 0);
    ::sigprocmask(SIG_SETMASK, &mask, nullptr);
    ::execvp(words[0], words);
    const int error = errno;
    complain(std::string(words[0]) + ": " + std::strerror(error));
    ::_exit(error == ENOENT ? 127 : 126);
}

/// Waits for the window's Config; `setup` gets the logs before it. False: the reason is in `problem`.
bool waitForConfig(Connection& window, pid_t launcher, Frame& frame, SessionSetup& setup, std::string& problem) {
    const std::int64_t patienceMs = std::clamp<std::int64_t>(kConfigMsPerRank * launcherPlace().size, kConfigMs, kMostConfigMs);
    const std::int64_t deadline = monotonicNs() + patienceMs * 1'000'000;
    while (true) {
        if (window.next(frame)) {
            if (frame.channel() == Channel::Config) {
                return true;
            }
            if (frame.channel() == Channel::Order) {
                setup.order += frame.body;
            } else if (frame.channel() == Channel::Values) {
                setup.values += frame.body;
            }
            continue;
        }
        if (monotonicNs() > deadline) {
            problem = "the window did not answer within " + std::to_string(patienceMs / 1000) + " s";
            return false;
        }
        if (::getppid() != launcher) {
            problem = "the launcher has gone";
            return false;
        }
        pollfd wait{window.fd(), static_cast<short>(POLLIN | (window.queued() > 0 ? POLLOUT : 0)), 0};
        if (::poll(&wait, 1, 200) > 0) {
            window.flush();
            if ((wait.revents & ~POLLOUT) != 0 && !window.receive()) {
                problem = "the window closed the connection: the job belongs to another one, or is of "
                          "another version";
                return false;
            }
        }
    }
}

/// Joins the job's file store and names it in the environment that the rank inherits.
std::unique_ptr<stopline::files::StoreLease> joinFileStore(const messages::Config& config, Connection& window) {
    namespace files = stopline::files;
    ::unsetenv(files::kFilesVariable);
    std::optional<files::Settings> settings = files::Settings::decode(config.files);
    if (!settings) {
        return nullptr;
    }
    settings->host.assign(config.isRemote ? hostName() : std::string());
    auto lease = files::StoreLease::join(*settings);
    if (lease) {
        ::setenv(files::kFilesVariable, settings->encode().c_str(), 1);
    } else {
        window.send(FaultText{.code = "files-unprotected",
                              .text = "Files are not protected on host " + hostName() + ": it cannot see " + settings->root.c_str() + ".",
                              .remedy = "Set STOPLINE_FILE_STORE to a directory that all hosts share."});
    }
    return lease;
}

/// The greeting has a size limit, so a very long command line is left out.
std::string commandField(char** words) {
    constexpr std::size_t kMostBytes = 24'000;
    std::string command;
    for (; *words != nullptr; ++words) {
        command.append(*words).push_back('\0');
    }
    return command.size() <= kMostBytes ? command : std::string();
}

/// Sums depend on the number of threads, which depends on how the launcher has bound the rank.
std::string openMpThreads() {
    if (const char* chosen = std::getenv("OMP_NUM_THREADS")) {
        return chosen;
    }
    cpu_set_t processors;
    return ::sched_getaffinity(0, sizeof processors, &processors) == 0 ? std::to_string(CPU_COUNT(&processors)) : "";
}

} // namespace

int main(int argc, char** argv) {
    if (argc == 3 && std::strcmp(argv[1], stopline::files::kRecoverOption) == 0) {
        stopline::files::StoreLease::recoverWhenUnused(argv[2]);
        return 0;
    }
    if (argc > 4 && std::strcmp(argv[1], stopline::containment::kContainOption) == 0) {
        return stopline::containment::runContained(argv[2], argv[3], argv + 4);
    }
    if ((argc == 3 || argc == 4) && std::strcmp(argv[1], kStepOption) == 0) {
        argc == 3 ? listStepRanks(argv[2], hostName()) : serveStepRanks(argv[2], hostName(), argv[3]);
        return 0;
    }
    if (argc == 2 && std::strcmp(argv[1], stopline::history::kReplayRankOption) == 0) {
        return replayRankOfHistory();
    }
    if (argc == 3 && std::strcmp(argv[1], stopline::history::kReplayGroupOption) == 0) {
        return replayGroupOfHistory(argv[2]);
    }
    const pid_t launcher = ::getppid();
    sigset_t before;
    const int signalFd = takeSignals(before);
    // A signal that can be caught: files must be removed when the launcher was killed.
    ::prctl(PR_SET_PDEATHSIG, SIGTERM);
    // What the rank's processes leave behind when they end comes to the agent, which can then end it with the
    // rank.
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    if (argc < 2) {
        return complain("usage: stopline-agent PROGRAM [ARGUMENTS]; it is started by Stopline, not by hand");
    }
    std::string spawned; // who has spawned this rank, as the library of its parent has said it
    if (argc > 3 && std::strcmp(argv[1], stopline::trace::kSpawnedOption) == 0) {
        spawned = argv[2];
        argc -= 2;
        argv += 2;
    }
    const bool runsPlain = argc > 2 && std::strcmp(argv[1], kOptionalOption) == 0;
    if (runsPlain) {
        --argc;
        ++argv;
    }
    const bool isOptional = runsPlain || !spawned.empty();
    const char* address = std::getenv(kConnectVariable);
    const char* token = std::getenv(kTokenVariable);
    const LauncherPlace place = launcherPlace();
    const bool lacksSize = place.size == 0 && std::getenv("PALS_RANKID") != nullptr;
    if (isOptional && (address == nullptr || token == nullptr || place.rank < 0 || lacksSize)) {
        becomeProgram(argv + 1, before);
    }
    if (address == nullptr || token == nullptr) {
        return complain(std::string(kConnectVariable) + " and " + kTokenVariable +
                        " are not set: the launcher did not pass Stopline's environment on to this host (" +
                        hostName() + "). Give --listen :0 to declare that the job spans several hosts.");
    }
    if (place.rank < 0) {
        return complain(
            "the launcher gave no rank (OMPI_COMM_WORLD_RANK, PMIX_RANK, PMI_RANK, PALS_RANKID, FLUX_TASK_RANK, SLURM_PROCID)");
    }
    if (lacksSize) {
        return complain("PALS does not tell the number of ranks. Give it to mpiexec with -n.");
    }
    std::string problem;
    std::unique_ptr<Connection> connection;
    FrameAddress self{0, static_cast<std::uint32_t>(place.rank), 1};
    Frame frame;
    SessionSetup setup;
    messages::Hello hello;
    bool configured = false;
    const DebuggerAddress debugger{address, token, place.size};
    std::chrono::seconds outage{0};
    constexpr int kMostGreetings = 5;
    for (int greeting = 0; greeting < kMostGreetings && !configured; ++greeting) {
        const std::int64_t dialled = monotonicNs();
        DebuggerRoute route = reachDebugger(debugger, place.localSize > 1 ? hostName() : "", problem);
        connection = std::move(route.connection);
        if (!connection && isOptional) {
            becomeProgram(argv + 1, before);
        }
        if (!connection) {
            return giveUp("rank " + std::to_string(place.rank) + " on " + hostName() +
                              kUnreachableText + problem +
                              ". Give --listen ADDRESS[:PORT] with an address and port that this host can reach, or start "
                              "Stopline on a node of the job.",
                          launcher);
        }
        Connection& window = *connection;
        window.setAddress(self);
        hello = {.token = token,
                 .version = kProtocolVersion,
                 .host = hostName(),
                 .rank = place.rank,
                 .size = place.size,
                 .pid = ::getpid(),
                 .program = argv[1],
                 .command = commandField(argv + 1),
                 .threads = openMpThreads(),
                 .spawned = spawned.substr(0, spawned.find_last_of(' ')),
                 .directory = workingDirectory(),
                 .boot = process::bootId(),
                 .clockNs = monotonicNs(),
                 .clockOffsetNs = route.clockOffsetNs};
        if (route.relayed || window.authenticated()) {
            window.keepFrames();
        }
        if (route.relayed) {
            window.outliveRelay([&debugger, &outage, hello](std::uint64_t received, std::uint64_t resentFrom) mutable {
                hello.received = received;
                hello.resentFrom = resentFrom;
                std::string ignored;
                auto direct = dialDebugger(debugger, monotonicNs(), ignored);
                if (direct && outage.count() > 0) {
                    limitOutage(direct->fd(), outage);
                }
                if (direct) {
                    direct->send(Channel::Hello, wire::encode(hello));
                }
                return direct;
            });
        }
        window.send(Channel::Hello, wire::encode(hello));
        setup = {};
        configured = waitForConfig(window, launcher, frame, setup, problem);
        if (window.open() || monotonicNs() - dialled < kDroppedAsSlowNs) {
            break;
        }
    }
    Connection& window = *connection;
    ::unsetenv(kConnectVariable);
    ::unsetenv(kTokenVariable);
    if (!configured && isOptional) {
        becomeProgram(argv + 1, before);
    }
    if (!configured) {
        return giveUp("rank " + std::to_string(place.rank) + ": " + problem, launcher);
    }
    const std::optional<messages::Config> decoded = wire::decode<messages::Config>(frame.body);
    if (!decoded) {
        return giveUp("rank " + std::to_string(place.rank) + ": the window's configuration cannot be read", launcher);
    }
    const messages::Config& config = *decoded;
    outage = std::chrono::seconds(config.outageSeconds);
    if (outage.count() > 0) {
        limitOutage(window.fd(), outage);
        setup.remote = true;
    }
    self.job = frame.header.job;
    self.incarnation = config.incarnation;
    window.setAddress(self);
    connectDiagnostics(window, config);
    logFrame("gets", Channel::Config, frame.body);

    setup.rank = place.rank;
    setup.launcher = launcher;
    setup.signalFd = signalFd;
    setup.signalMask = before;
    setup.arguments.assign(argv + 1, argv + argc);
    setup.spawned = spawned;
    if (config.records) {
        setup.reconnection = std::make_unique<Reconnection>(window, debugger, hello, outage.count() > 0 ? outage : linkTimeout());
    }
    auto fileStore = joinFileStore(config, window);
    setup.fileStore = fileStore ? fileStore->settings().root.c_str() : "";
    if (fileStore && !fileStore->settings().host.view().empty()) {
        setup.publishFiles = [&lease = *fileStore] {
            using stopline::files::Publisher;
            Publisher::publish(lease.ofRun(lease.settings().run), Publisher::Pass::Final);
        };
    }
    std::optional<Session> session(std::in_place, window, std::move(setup));
    const int exitCode = session->run(config);
    fileStore.reset();
    if (runsPlain && !session->hasStartedRank()) {
        session.reset();
        ::unsetenv(stopline::files::kFilesVariable);
        becomeProgram(argv + 1, before);
    }
    // Nothing is destroyed: the thread that waits for the mapping's state still looks at it.
    ::_exit(exitCode);
}
