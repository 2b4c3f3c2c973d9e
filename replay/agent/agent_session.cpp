#include "gdbmi/base/process/process_end.h"
#include "replay/protocol/host/launcher_files.h"
#include "replay/protocol/restore_fault.h"
#include "replay/agent/agent_session.h"

#include "replay/agent/images/image_restorer.h"
#include "replay/agent/live/fail_safe.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/agent/plans/common_ticks.h"
#include "replay/agent/plans/timer_limit.h"
#include "replay/protocol/host/container.h"
#include "replay/protocol/host/preload_plan.h"
#include "tracelib/format/logs/check_log.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <linux/futex.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <utility>

namespace stopline::agent {
namespace {

/// The rank's output waits in the rank while this much waits for the window.
constexpr std::size_t kOutputQueueLimit = 256 * 1024;
constexpr std::size_t kGdbQueueLimit = 8u << 20;
constexpr int kTickMs = 200;
/// A traced rank whose threads gdb has not waited for makes no pidfd readable: look more often while gdb
/// holds it.
constexpr int kHeldTickMs = 100;
constexpr std::int64_t kRecheckNs = 50'000'000;
constexpr int kOwedTurnMs = 1;
constexpr std::int64_t kTurnNs = 20'000'000;
constexpr std::int64_t kReapNs = 1'000'000'000;

/// With very many ranks per processor, the ticks of their agents would take a whole processor.
int tickMs() {
    constexpr long kRanksPerProcessor = 16;
    static const long crowding = launcherPlace().localSize / (kRanksPerProcessor * std::max(::sysconf(_SC_NPROCESSORS_ONLN), 1L));
    return kTickMs * static_cast<int>(std::clamp(crowding, 1L, 5L));
}

void closeFd(int& fd) {
    if (fd >= 0) {
        ::close(fd);
        fd = -1;
    }
}

} // namespace

Session::Session(Connection& window, SessionSetup setup) : m_window(window), m_setup(std::move(setup)) {}

Session::~Session() {
    for (OutputPipe& output : m_outputs) {
        closeFd(output.fd);
    }
    closeFd(m_childFd);
    closeFd(m_mpiFd);
    closeFd(m_gdb.mi);
    closeFd(m_gdb.errors);
}

void Session::fault(const FaultText& fault) {
    m_window.send(fault);
}

std::optional<FaultText> Session::start(const messages::Config& config, int& exitCode) {
    // As a shell does: 127 when there is no such program, 126 when it cannot be executed.
    exitCode = 127;
    if (config.data.use == DataUse::Restored) {
        return startRestored(config);
    }
    ProgramInfo program;
    if (auto problem = checkProgram(m_setup.arguments.front(), program)) {
        exitCode = problem->code == "program-missing" ? 127 : 126;
        return problem;
    }
    program.arguments.assign(m_setup.arguments.begin() + 1, m_setup.arguments.end());
    PreloadPlan preload;
    if (auto problem = planPreload(program, config.libraryDirectory, preload)) {
        return problem;
    }
    STOPLINE_LOG("starts ", program.path, " with ", preload.module);
    std::string library = preloadName(preload.module);
    if (!library.empty() && (config.alsoNoted & trace::kNoteChecks) != 0) {
        library += ':' + preloadName(config.libraryDirectory + '/' + trace::kCheckLibrary);
    }
    if (const auto notice = mpiNotice(preload.mpi, m_setup.arguments.front())) {
        fault(*notice);
    }
    if (auto problem = m_mapping.create(config.mapDirectory, m_setup.rank, config.keepBytes)) {
        return problem;
    }
    m_mapping.header().gate.store(static_cast<std::uint32_t>(config.gate));
    m_mapping.header().threshold.store(config.threshold);
    m_mapping.header().alsoNoted.store(config.alsoNoted);
    if (const std::uint64_t seed = config.jitter; seed != 0) {
        // Another one for each rank, and never 0.
        m_mapping.header().jitter.store((seed + static_cast<std::uint64_t>(m_setup.rank) + 1) * 0x9e3779b97f4a7c15ULL | 1U);
    }
    m_mapping.header().findRaces.store(static_cast<std::uint32_t>(config.findsRaces));
    if (auto problem = m_mapping.addLogs(m_setup.order, m_setup.values, m_setup.rank)) {
        return problem;
    }
    std::string().swap(m_setup.order);
    std::string().swap(m_setup.values);
    m_rewind = RewindService::create(m_window, m_mapping, config, m_setup.signalMask);
    if (m_rewind) {
        m_rewind->notePreloaded({preload.module, config.libraryDirectory + '/' + trace::kCheckLibrary});
    }

    RankStart start{m_setup.arguments, m_mapping.environmentPath(), library,
                    config.randomizesAddresses, false, m_setup.signalMask, m_setup.spawned};
    start.path = program.path;
    start.variables = {m_segments.environmentEntry(), sanitizerOptions(!config.records)};
    const std::vector<std::string> needed{preload.module.substr(0, preload.module.rfind('/')),
                                          config.libraryDirectory, m_setup.fileStore};
    std::ranges::move(containerVariables(m_setup.arguments, needed), std::back_inserter(start.variables));
    if (config.records) {
        return startRecorded(std::move(start), exitCode);
    }
    m_gdbProgram = config.gdb;
    if (m_gdbProgram.empty()) {
        m_gdbProgram = "gdb";
    }
    // A missing gdb is reported now, before the job has run for hours.
    m_gdbDeferred = config.defersGdb && !findExecutable(m_gdbProgram).empty();
    if (auto problem = m_gdbDeferred ? std::nullopt : startGdb(m_gdbProgram, m_setup.signalMask, m_gdb)) {
        return problem;
    }
    StartedRank rank;
    if (auto problem = startRank(start, rank)) {
        exitCode = 126;
        return problem;
    }
    m_child = rank.pid;
    m_childFd = process::openPidfd(m_child);
    m_outputs = rank.outputs;
    if (m_rewind) {
        m_rewind->output().connect(m_outputs);
    }
    if (rank.notice) {
        fault(*rank.notice);
    }
    // The rank has its copy of stdin; while the agent kept its own, nobody would notice that the rank closed
    // it.
    const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    if (null >= 0) {
        ::dup2(null, STDIN_FILENO);
        ::close(null);
    }
    return std::nullopt;
}

std::optional<FaultText> Session::startRestored(const messages::Config& config) {
    if (auto problem = m_mapping.create(config.mapDirectory, m_setup.rank, trace::kLeastBlockBytes)) {
        return problem;
    }
    m_mapping.header().gate.store(static_cast<std::uint32_t>(trace::Gate::Constructor));
    m_mapping.header().threshold.store(config.threshold);
    m_gdbProgram = config.gdb;
    if (auto problem = startGdb(m_gdbProgram, m_setup.signalMask, m_gdb)) {
        return problem;
    }
    m_rewind = RewindService::create(m_window, m_mapping, config, m_setup.signalMask);
    auto problem = m_rewind ? m_rewind->restore(config, m_child) : FaultText{"image", "cannot be restored, because there is no memory for its data log", {}};
    if (problem) {
        problem->text = "Rank " + std::to_string(m_setup.rank) + " " + problem->text + ".";
        if (m_child <= 0) {
            problem->code = kUnrestoredCode;
            return problem;
        }
        fault(*problem);
    }
    m_childFd = process::openPidfd(m_child);
    return std::nullopt;
}

int Session::run(const messages::Config& config) {
    m_config = config;
    int exitCode = 0;
    if (const auto problem = start(config, exitCode)) {
        killGdb();
        fault(*problem);
        m_window.flushFor(2000);
        // The window reads the fault before it sees the end of the connection only if we let it go first.
        ::shutdown(m_window.fd(), SHUT_WR);
        pollfd wait{m_window.fd(), POLLIN, 0};
        ::poll(&wait, 1, 2000);
        return exitCode;
    }
    startStateThread();
    if (!m_record) {
        tellModules({});
        sendModules(); // the rank may have reached its gate before the state thread began
    }
    sendState();
    loop();
    return leave();
}

void Session::startStateThread() try {
    m_stateEvent = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    // Detached: it sleeps in the kernel until the process ends.
    std::thread([&word = m_mapping.header().stateSequence, event = m_stateEvent] {
        std::uint32_t seen = word.load(std::memory_order_acquire);
        while (true) {
            ::syscall(SYS_futex, &word, FUTEX_WAIT, seen, nullptr, nullptr, 0);
            const std::uint32_t now = word.load(std::memory_order_acquire);
            if (now != seen) {
                seen = now;
                const std::uint64_t one = 1;
                [[maybe_unused]] const ssize_t written = ::write(event, &one, sizeof one);
            }
        }
    }).detach();
} catch (const std::system_error&) { // the limit of processes
    ::close(std::exchange(m_stateEvent, -1));
}

pid_t Session::rankPid() const {
    return m_mpiPid != 0 ? m_mpiPid : m_child;
}

bool Session::outputsOpen() const {
    return std::any_of(m_outputs.begin(), m_outputs.end(),
                       [](const OutputPipe& output) { return output.fd >= 0; });
}

int Session::timeoutMs() const {
    if (m_window.hasFrames() || (!m_window.open() && m_link == Reconnection::State::Connected)) {
        return 0;
    }
    if ((m_rankEnded && !m_endTold) || m_stateEvent < 0) {
        return 5;
    }
    if (!m_rankEnded && m_recheckUntil > monotonicNs()) {
        return 2;
    }
    if (m_record && !m_gateOpened && m_gateSoon > monotonicNs()) {
        return 5;
    }
    if (m_rewind && m_rewind->watchesPause()) {
        return TimerLimit::kLookMs;
    }
    const int periodMs = m_hold.stoppedByGdb() && !m_gdbDeferred && !m_rankEnded ? kHeldTickMs : tickMs();
    return static_cast<int>(untilCommonTick(std::chrono::milliseconds(periodMs)).count());
}

void Session::loop() {
    std::uint32_t seenSequence = 0; // without a state thread
    bool turnOwed = false;
    std::int64_t lastTurn = 0;
    CommonTicks ticks{std::chrono::milliseconds(tickMs())};
    while (m_leaving == Leaving::No) {
        std::vector<pollfd> waits;
        const auto add = [&waits](int fd, short events) {
            waits.push_back({events != 0 ? fd : -1, events, 0});
            return waits.size() - 1;
        };
        const short out = m_window.queued() > 0 ? POLLOUT : 0;
        const auto window = add(m_window.open() ? m_window.fd() : -1, static_cast<short>(POLLIN | out));
        if (m_setup.reconnection) {
            waits.push_back(m_setup.reconnection->wait());
        }
        const auto signals = add(m_setup.signalFd, POLLIN);
        const auto state = add(m_stateEvent, POLLIN);
        const auto request = add(m_descriptors.firstRequest(), POLLIN);
        const short gdbIn = m_window.queued() < kGdbQueueLimit ? POLLIN : 0;
        const short gdbOut = m_gdbQueue.empty() ? 0 : POLLOUT;
        const auto gdb = add(m_gdb.mi, static_cast<short>(gdbIn | gdbOut));
        const auto gdbErrors = add(m_gdb.errors, POLLIN);
        const auto child = add(m_childFdReadable ? -1 : m_childFd, POLLIN);
        const auto mpi = add(m_mpiFdReadable ? -1 : m_mpiFd, POLLIN);
        if (m_rewind) {
            waits.push_back(m_rewind->wait());
            waits.push_back(m_rewind->waitForSeeker());
            waits.push_back(m_rewind->waitForVerifier());
            waits.push_back(m_rewind->waitForDebugBuild());
        }
        const auto firstOutput = waits.size();
        for (const OutputPipe& output : m_outputs) {
            add(output.fd, m_window.queued() < kOutputQueueLimit ? POLLIN : 0);
        }
        const int ready = ::poll(waits.data(), waits.size(), turnOwed ? kOwedTurnMs : timeoutMs());
        if (ready < 0 && errno != EINTR && !m_record) {
            return;
        }
        if (waits[request].revents != 0) {
            m_descriptors.start();
        }
        if (const auto notice = m_descriptors.takeNotice()) {
            fault(*notice);
        }
        if (waits[signals].revents != 0) {
            readSignals();
        }
        // gdb gets several signals for each hit of a conditional breakpoint, and waits for the agent at each.
        const bool childHasStopped = waits[signals].revents != 0 && reapChildren();
        turnOwed = childHasStopped && ready == 1 && monotonicNs() < lastTurn + kTurnNs;
        if (turnOwed) {
            continue;
        }
        lastTurn = monotonicNs();
        // Nothing has happened but a tick, or the rank has filled some chunks of its log.
        const bool isSignalled = waits[signals].revents != 0;
        const bool isRoutine = !childHasStopped && ready == (isSignalled ? 1 : 0);
        const bool isBetweenTicks = !ticks.takeTick() && isRoutine && isSignalled;
        const std::uint32_t sequence = m_mapping.header().stateSequence.load();
        if (waits[state].revents != 0 || (m_stateEvent < 0 && std::exchange(seenSequence, sequence) != sequence)) {
            std::uint64_t count = 0;
            [[maybe_unused]] const ssize_t got = ::read(m_stateEvent, &count, sizeof count);
            sendModules();
        }
        letThroughGate();
        m_childFdReadable = m_childFdReadable || waits[child].revents != 0;
        m_mpiFdReadable = m_mpiFdReadable || waits[mpi].revents != 0;
        for (std::size_t i = 0; i < m_outputs.size(); ++i) {
            if (waits[firstOutput + i].revents != 0 && !readOutput(m_outputs[i])) {
                m_recheckUntil = monotonicNs() + kRecheckNs;
            }
        }
        watchMpiProcess();
        if (waits[gdbErrors].revents != 0) {
            readGdbErrors();
        }
        if ((waits[gdb].revents & POLLOUT) != 0) {
            flushGdb();
        }
        if ((waits[gdb].revents & (POLLIN | POLLHUP | POLLERR)) != 0) {
            readGdb();
        }
        if ((waits[window].revents & POLLOUT) != 0) {
            m_window.flush();
        }
        if ((waits[window].revents & (POLLIN | POLLHUP | POLLERR)) != 0 || m_window.hasFrames()) {
            readWindow();
        }
        reapChildren();
        admitNextProcess();
        if (m_record) {
            followRecorder();
            tellRankSize();
        }
        if (m_rewind) {
            m_rewind->update(isRoutine ? Report::Routine : Report::Exact);
        }
        m_excerpts.update();
        checkRank();
        const bool finishes = m_finish || !m_recorderAwaited;
        const bool endAsked = finishes || (m_retireAsked && !m_retired);
        const bool waitsForBackground = endAsked && !m_killAsked && backgroundRuns();
        const bool programEnded = childEnded() && !waitsForBackground;
        if (m_retireAsked && !m_retired && programEnded) {
            retire();
        }
        if (waitsForBackground) {
            reportBackground();
        }
        sendState(isBetweenTicks ? Report::Routine : Report::Exact);
        if (m_leaving == Leaving::No && !m_window.open() && !m_record) {
            m_leaving = Leaving::WindowGone;
        }
        if (m_leaving == Leaving::No && ::getppid() != m_setup.launcher) {
            m_leaving = Leaving::LauncherGone;
        }
        if (m_leaving == Leaving::No && finishes && programEnded) {
            m_leaving = Leaving::Finished;
        }
    }
}

/// Does what is due at the rank's end, but stays to serve its checkpoints.
void Session::retire() {
    killGdb();
    m_segments.remove();
    drainOutputs(500);
    if (m_setup.publishFiles) {
        m_setup.publishFiles();
    }
    m_retired = true;
}

bool Session::launcherGone() const {
    return ::getppid() != m_setup.launcher || process::hasEnded(m_setup.launcher);
}

int Session::leave() {
    if (m_retired && m_leaving == Leaving::WindowGone && !launcherGone()) {
        m_leaving = Leaving::Finished; // the launcher gets the rank's own exit code
    }
    STOPLINE_LOG("leaves for reason ", m_leaving);
    const bool forced = m_leaving != Leaving::Finished;
    m_endedWithJob = !m_rankEnded && (m_leaving == Leaving::Terminated || m_leaving == Leaving::LauncherGone);
    std::vector<std::string> shared;
    if (forced) {
        // Stopped first, so that it makes no further file between this look and its end.
        if (!m_rankEnded) {
            ::kill(rankPid(), SIGSTOP);
            shared = mappedSharedFiles(rankPid());
        }
        killAll();
    }
    killGdb();
    const std::int64_t begin = monotonicNs();
    while (!m_childReaped && monotonicNs() < begin + kReapNs) {
        pollfd wait{m_setup.signalFd, POLLIN, 0};
        ::poll(&wait, 1, 5);
        readSignals();
        reapChildren();
    }
    checkRank();
    m_segments.remove();
    const bool last = m_leaving == Leaving::WindowGone; // else it may be starting the next job
    if (launcherGone()) {
        removeLauncherFiles(shared, last);
    } else if (forced) {
        // It may be dying as well: the death signal comes when the launcher's thread that started us dies,
        // and a window that is gone ends a launcher that writes to it.
        removeSegments(shared);
        removeLauncherFilesLater(m_setup.launcher, last);
    }
    if (forced) {
        drainOutputs(100);
        serveUntilFinished();
    }
    if (m_window.open()) {
        drainOutputs(forced ? 0 : 500);
        m_endTold = m_endTold || m_rankEnded;
        sendState();
        m_window.flushFor(forced ? 300 : 2000);
    }
    m_rewind.reset();
    m_witness.reset();
    if (m_leaving == Leaving::Terminated) {
        return 128 + SIGTERM;
    }
    if (forced) {
        return 1;
    }
    const int status = m_childReaped ? m_childStatus : m_rankStatus;
    if (status == -1) {
        return 1;
    }
    if (m_record) {
        return endAsRank(status);
    }
    return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}

void Session::readSignals() {
    signalfd_siginfo info{};
    while (::read(m_setup.signalFd, &info, sizeof info) == static_cast<ssize_t>(sizeof info)) {
        const auto signal = static_cast<int>(info.ssi_signo);
        // A blocked signal arrives even if it is ignored, as under nohup.
        struct sigaction action {};
        const bool ignored = ::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_IGN;
        const bool endsAgent = !ignored && (signal == SIGTERM || signal == SIGINT || signal == SIGHUP || signal == SIGQUIT);
        if (signal == SIGCHLD || static_cast<pid_t>(info.ssi_pid) == ::getpid()) {
            continue; // the loop looks at the children, and SIGPIPE and SIGXFSZ come with a failed write
        }
        if (m_record && !launcherGone()) {
            passOn(signal);
        } else if (endsAgent && m_leaving == Leaving::No) {
            m_leaving = m_record ? Leaving::LauncherGone : Leaving::Terminated;
        }
    }
}

bool Session::readOutput(OutputPipe& output) {
    std::array<char, 65536> buffer;
    buffer[0] = static_cast<char>(output.stream);
    const ssize_t got = ::read(output.fd, buffer.data() + 1, buffer.size() - 1);
    if (got > 0) {
        m_window.send(Channel::Output, std::string_view(buffer.data(), static_cast<std::size_t>(got) + 1));
        if (m_rewind) {
            m_rewind->output().append(output.stream, {buffer.data() + 1, static_cast<std::size_t>(got)});
        }
        return true;
    }
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
        return true;
    }
    // End of a pipe, or EIO of a terminal that nobody has open any more.
    closeFd(output.fd);
    return false;
}

} // namespace stopline::agent
