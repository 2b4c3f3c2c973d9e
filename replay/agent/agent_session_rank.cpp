// The session's dealings with its two processes: the rank and gdb.
#include "replay/agent/agent_session.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_tree.h"
#include "replay/agent/live/gdb_watch.h"
#include "replay/agent/live/rank_rescue.h"
#include "replay/protocol/host/background_processes.h"
#include "replay/protocol/wire.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace stopline::agent {
namespace {

/// Longest list of commands that is given again to a gdb that died before it had attached.
constexpr std::size_t kReplayLimit = 64 * 1024;
constexpr std::size_t kErrorTail = 2048;
/// So long the end of the rank's output is waited for before its end is told.
constexpr std::int64_t kOutputGraceNs = 30'000'000;
/// Without a hint, /proc is asked no more often than this.
constexpr std::int64_t kCheckNs = 20'000'000;
/// A running rank's event number alone is told no more often than this.
constexpr std::int64_t kProgressNs = 100'000'000;

} // namespace

void Session::toGdb(std::string_view bytes) {
    // Whole lines only: what a command does to the clock must be known before any of it reaches gdb.
    m_gdbPartial.append(bytes);
    const std::size_t end = m_gdbPartial.rfind('\n');
    if (end == std::string::npos) {
        return;
    }
    const std::string lines = m_gdbPartial.substr(0, end + 1);
    m_gdbPartial.erase(0, end + 1);
    std::string_view rest = lines;
    while (!rest.empty()) {
        const std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(line.size() + 1);
        const auto command = classifyCommand(line);
        switch (command.kind) {
        case MiCommandKind::Resume:
            m_hold.resumed(monotonicNs(), command.token);
            break;
        case MiCommandKind::Attach:
            m_attachAsked = true;
            watchGdb(m_gdb.pid, rankPid());
            m_gdbReplay.clear();
            break;
        case MiCommandKind::Detach:
            m_hold.resumed(monotonicNs(), command.token);
            m_attachAsked = false;
            m_replayPossible = false;
            break;
        case MiCommandKind::Exit:
            m_exitAsked = true;
            break;
        case MiCommandKind::Other:
            break;
        }
    }
    if (!m_attachAsked && m_replayPossible) {
        m_gdbReplay += lines;
        if (m_gdbReplay.size() > kReplayLimit) {
            m_replayPossible = false;
            m_gdbReplay.clear();
        }
    }
    passToGdb(lines);
}

void Session::passToGdb(std::string_view bytes) {
    if (m_gdb.mi >= 0) {
        m_gdbQueue.append(bytes);
        flushGdb();
    }
}

void Session::flushGdb() {
    while (m_gdb.mi >= 0 && !m_gdbQueue.empty()) {
        const ssize_t sent = ::send(m_gdb.mi, m_gdbQueue.data(), m_gdbQueue.size(), MSG_NOSIGNAL);
        if (sent < 0) {
            if (errno == EINTR) {
                continue;
            }
            return; // full, or gdb has gone, which its end will tell
        }
        m_gdbQueue.erase(0, static_cast<std::size_t>(sent));
    }
}

void Session::drainOutputs(int milliseconds) {
    const std::int64_t deadline = monotonicNs() + std::int64_t{milliseconds} * 1'000'000;
    while (outputsOpen() && m_window.open() && monotonicNs() < deadline) {
        std::vector<pollfd> waits;
        for (const OutputPipe& output : m_outputs) {
            waits.push_back({output.fd, POLLIN, 0});
        }
        if (::poll(waits.data(), waits.size(), 20) <= 0) {
            continue;
        }
        for (std::size_t i = 0; i < m_outputs.size(); ++i) {
            if (waits[i].revents != 0) {
                readOutput(m_outputs[i]);
            }
        }
    }
}

void Session::readGdb() {
    std::array<char, 65536> buffer;
    const ssize_t got = ::recv(m_gdb.mi, buffer.data(), buffer.size(), 0);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
        return;
    }
    if (got <= 0) {
        // The process may outlive its output for a moment; its end is told once, when it has been waited for.
        ::close(m_gdb.mi);
        m_gdb.mi = -1;
        return;
    }
    const std::string_view bytes(buffer.data(), static_cast<std::size_t>(got));
    const std::int64_t now = monotonicNs();
    bool stopped = false;
    m_gdbLines.append(bytes, [this, now, &stopped](std::string_view line) {
        const auto output = classifyOutput(line);
        if (output.kind == MiOutputKind::Stopped && m_rewind && m_mapping.header().worldRank.load() >= 0) {
            m_rewind->holdLibraries(rankPid());
        }
        if (output.kind == MiOutputKind::Stopped) {
            m_hold.stopped(now);
            stopped = true;
        } else if (output.kind == MiOutputKind::Error) {
            m_hold.refused(now, output.token);
        }
    });
    if (stopped) {
        // First the rank's state, so that whoever hears of the stop already knows where it is.
        m_lastStateTime = 0;
        sendState();
    }
    // The relay merges equal frames, and reads end at any place.
    for (std::string_view rest = bytes; !rest.empty();) {
        const std::size_t lineEnd = m_window.isRelayed() ? rest.find('\n') : std::string_view::npos;
        const std::size_t length = lineEnd == std::string_view::npos ? rest.size() : lineEnd + 1;
        m_window.send(Channel::Mi, rest.substr(0, length));
        rest.remove_prefix(length);
    }
}

void Session::readGdbErrors() {
    std::array<char, 4096> buffer;
    const ssize_t got = ::read(m_gdb.errors, buffer.data(), buffer.size());
    if (got > 0) {
        m_gdbErrors.append(buffer.data(), static_cast<std::size_t>(got));
        if (m_gdbErrors.size() > kErrorTail) {
            m_gdbErrors.erase(0, m_gdbErrors.size() - kErrorTail);
        }
    } else if (got == 0 || (errno != EAGAIN && errno != EINTR)) {
        ::close(m_gdb.errors);
        m_gdb.errors = -1;
    }
}

void Session::gdbEnded(int status) {
    // What it said last is still in the socket.
    while (m_gdb.mi >= 0 && m_leaving == Leaving::No) {
        readGdb();
        if (errno == EAGAIN) {
            break;
        }
    }
    for (int* fd : {&m_gdb.mi, &m_gdb.errors}) {
        if (*fd >= 0) {
            ::close(*fd);
            *fd = -1;
        }
    }
    m_gdb.pid = -1;
    m_gdbQueue.clear();
    if (m_leaving != Leaving::No || m_rankEnded) {
        return;
    }
    if (m_gdbOutdated) {
        if (m_attachAsked && !process::hasEnded(rankPid())) { // it runs on without a debugger
            ::kill(rankPid(), rescueFromDeadGdb(rankPid(), !m_hold.stoppedByGdb()).empty() ? SIGCONT : SIGKILL);
        }
        return;
    }
    if (m_attachAsked) {
        const std::string obstacle = m_exitAsked ? "" : rescueFromDeadGdb(rankPid(), !m_hold.stoppedByGdb());
        if (!m_exitAsked && obstacle.empty()) {
            m_hold.stopped(monotonicNs());
            m_gdbLoss = m_stuckGdb.takeEndText(status);
            return;
        }
        killRank();
        if (!m_exitAsked) {
            fault({"gdb-died",
                   "gdb ended with " + statusText(status) + " while it was attached to rank " +
                       std::to_string(m_setup.rank) + ". The rank cannot go on: " + obstacle + "." +
                       (m_gdbErrors.empty() ? "" : " gdb said: " + m_gdbErrors),
                   "Restart the job."});
        }
        return;
    }
    if (m_exitAsked) {
        return;
    }
    if (!m_gdbRestarted && m_replayPossible) {
        m_gdbRestarted = true;
        m_gdbLines = {};
        if (const auto problem = startGdb(m_gdbProgram, m_setup.signalMask, m_gdb, rankPid())) {
            fault(*problem);
            return;
        }
        passToGdb(m_gdbReplay);
        return;
    }
    fault({"gdb-died",
           "gdb ended with " + statusText(status) + " before it was attached to rank " +
               std::to_string(m_setup.rank) + "." + (m_gdbErrors.empty() ? "" : " It said: " + m_gdbErrors),
           "Run it by hand (" + m_gdbProgram + " --version) to see what is wrong with it."});
}

/// The debugger asks for this once it has stopped talking to the dead gdb.
void Session::restartGdb(bool resumeRank) {
    if (m_gdb.pid > 0 || m_rankEnded || m_exitAsked) {
        return;
    }
    if (resumeRank && !m_gdbLoss.empty()) {
        m_hold.ended(monotonicNs());
        ::kill(rankPid(), SIGCONT);
    }
    for (std::string* text : {&m_gdbLoss, &m_gdbPartial, &m_gdbReplay, &m_gdbErrors}) {
        text->clear();
    }
    m_gdbLines = {};
    m_attachAsked = m_gdbOutdated = m_gdbRestarted = false;
    m_replayPossible = true;
    if (const auto problem = startGdb(m_gdbProgram, m_setup.signalMask, m_gdb, rankPid())) {
        fault(*problem);
        killRank();
    }
    sendState(); // the debugger notices a gdb's end only after it has heard of its start
}

void Session::onTracerReport(TracerReport report) {
    if (m_leaving != Leaving::No || m_killAsked) {
        return;
    }
    if (report.kind == TracerReport::Kind::Released) {
        m_gdbDeferred = false;
        restartGdb(false);
    }
    if (m_abandoned != 0) {
        // The debugger joins a rank anew when its gdb is outdated.
        if (m_gdb.pid > 0) {
            ::kill(std::exchange(m_abandoned, 0), SIGCONT);
            m_gdbOutdated = true;
            ::kill(m_gdb.pid, SIGKILL);
        }
        return;
    }
    if (report.pc != 0) {
        m_hold.stopped(monotonicNs());
        m_lastStateTime = 0;
        sendState();
    }
    m_window.send(Channel::Data, encodeData({DataHeader::Kind::Tracer, 0}, wire::encode(report)));
}

void Session::abandonTracing() {
    if (m_tracer.process() != 0) {
        m_abandoned = m_tracer.process();
        m_tracer.release();
    }
}

void Session::watchMpiProcess() {
    if (m_mpiPid != 0 || m_rankEnded || !m_mapping.guard().look()) {
        return;
    }
    // The rank's end will be that of this process: nobody else's number may stand there by mistake.
    const pid_t pid = m_mapping.guard().header().pid.load(std::memory_order_relaxed);
    if (pid <= 0 || pid == m_child || pid == m_formerPid || !process::isDescendant(pid)) {
        return;
    }
    m_mpiPid = pid;
    m_mpiFd = process::openPidfd(pid);
    guardAgainstOwnDeath(pid);
}

bool Session::provisional() const {
    const trace::MappingHeader& header = m_mapping.guard().header();
    return !m_rankEnded && header.pid.load() != m_child && header.eventCount.load() == 0;
}

void Session::forgetMpiProcess() {
    abandonTracing();
    m_formerPid = std::exchange(m_mpiPid, 0);
    ::close(std::exchange(m_mpiFd, -1));
    m_mpiFdReadable = false;
    m_mpiStatus = -1;
    m_hold.ended(monotonicNs());
}

/// A process that finds the mapping claimed by one without events clears the pid, and waits for the state Absent.
/// It then gets new logs, and a new gdb.
void Session::admitNextProcess() {
    trace::MappingHeader& header = m_mapping.header();
    const auto absent = static_cast<std::uint32_t>(trace::RankState::Absent);
    // In this order, because the first process sets the pid before the state.
    if (header.state.load() == absent || header.pid.load() != 0 || header.eventCount.load() != 0 ||
        !m_mapping.guard().look()) {
        return;
    }
    if (m_tracer.process() != 0) {
        abandonTracing();
        return;
    }
    if (m_gdb.pid > 0) {
        m_gdbOutdated = true;
        ::kill(m_gdb.pid, SIGKILL);
        return;
    }
    forgetMpiProcess();
    m_formerPid = 0; // a script that gives up its place before an exec comes back with the same pid
    ++m_formerCount;
    m_rewind.reset();
    m_rewind = RewindService::create(m_window, m_mapping, m_config, m_setup.signalMask);
    if (m_rewind) {
        m_rewind->output().connect(m_outputs);
    }
    const trace::Gate gate = m_record ? trace::Gate::Constructor : m_config.gate;
    header.gate.store(m_rankEnded ? 0 : static_cast<std::uint32_t>(gate));
    m_gateOpened = false;
    header.gateOpen.store(0);
    header.mpiLinked.store(0);
    header.valueLength.store(0);
    header.state.store(absent);
    sendState(); // before the next answer to a pull, whose values start anew
}

bool Session::reapChildren() {
    bool gdbHadStopped = false;
    int status = 0;
    for (pid_t pid = 0; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
        const bool traced = m_tracer.process() != 0 && !isWatchedGdb(pid);
        if (traced) {
            m_tracer.notice(pid, status);
        }
        if (WIFSTOPPED(status)) {
            if (!traced) {
                resumeWatchedGdb(pid, status);
            }
            gdbHadStopped = true;
        } else if (pid == m_child) {
            m_childReaped = true;
            m_childStatus = status;
        } else if (pid == m_gdb.pid) {
            gdbEnded(status);
        } else if (pid == m_mpiPid) {
            m_mpiStatus = status;
        } else if (!m_peeks.reaped(pid) && m_rewind) {
            m_rewind->reaped(pid, status);
        } // else an orphan of the rank: nobody asks how it ended
    }
    return gdbHadStopped;
}

void Session::checkRank() {
    const std::int64_t now = monotonicNs();
    if (!m_rankEnded) {
        const bool hint = m_childReaped || m_childFdReadable || m_mpiFdReadable || now < m_recheckUntil;
        const bool waitTells = m_gdbDeferred && m_mpiPid == 0; // no gdb can keep the child's end to itself
        if (!hint && (waitTells || now - m_lastCheck < kCheckNs)) {
            return;
        }
        m_lastCheck = now;
        const std::uint64_t event = m_mapping.header().eventCount.load(std::memory_order_relaxed);
        if (std::exchange(m_checkedEvent, event) != event && !hint) {
            return; // It has run since the last look. If it has ended too, the next one finds that.
        }
        const pid_t pid = rankPid();
        const bool isChild = m_mpiPid == 0;
        const bool ended = isChild ? m_childReaped || process::hasEnded(pid) : m_mpiFdReadable || process::hasEnded(pid);
        if (!ended) {
            return;
        }
        if (!isChild && m_mapping.guard().look() && provisional() && !m_killAsked) {
            forgetMpiProcess(); // the rank is now the wrapper script, or the next MPI process that it starts
            return;
        }
        if (isChild) {
            m_rankStatus = m_childReaped ? m_childStatus : process::zombieStatus(pid);
        } else {
            m_rankStatus = m_mpiStatus != -1 ? m_mpiStatus : process::zombieStatus(pid);
            if (m_rankStatus == -1 && m_mpiFd >= 0) {
                m_rankStatus = process::pidfdStatus(m_mpiFd);
            }
        }
        m_rankEnded = true;
        m_endTime = now;
        m_hold.ended(now);
    }
    if (!m_endTold && (!outputsOpen() || now - m_endTime > kOutputGraceNs)) {
        m_endTold = true;
    }
}

void Session::killRank() {
    if (m_mpiPid != 0 && !m_rankEnded) {
        process::killProcess(m_mpiFd, m_mpiPid);
    }
    if (m_child > 0 && !m_childReaped) {
        ::kill(m_child, SIGKILL);
    }
}

bool Session::childEnded() const {
    return m_childReaped || (m_rankEnded && m_mpiPid == 0);
}

bool Session::backgroundRuns() const {
    const auto hasWriter = [](const OutputPipe& output) {
        pollfd wait{output.fd, POLLIN, 0};
        return output.fd >= 0 && ::poll(&wait, 1, 0) >= 0 && (wait.revents & POLLHUP) == 0;
    };
    if (!m_rankEnded || !childEnded()) {
        return m_rankEnded;
    }
    return m_rankStatus == 0 && (std::ranges::any_of(m_outputs, hasWriter) || childHoldsLauncherOutput());
}

void Session::reportBackground() {
    constexpr std::int64_t kQuietNs = 1'000'000'000;
    if (!m_record && monotonicNs() > m_endTime + kQuietNs && !std::exchange(m_backgroundTold, true)) {
        const std::string names = namesOf(programChildren());
        fault({kBackgroundWaitsCode,
               "The ranks have exited, but other processes of the program still run" +
                   (names.empty() ? "" : " (" + names + ")") + ". The job ends when they do.",
               "Kill or Ctrl+C ends them."});
    }
}

/// Ends the rank with all that it has started, also what has left its session. A program that has ended well
/// by itself has left behind what it wanted to.
void Session::killAll() {
    const bool endedWell = m_rankEnded && m_rankStatus == 0;
    const bool finished = endedWell && !backgroundRuns();
    if (!std::exchange(m_killAsked, true) && !finished) {
        std::vector<BackgroundProcess> victims = programChildren();
        std::erase_if(victims, [&](const BackgroundProcess& one) {
            return (!m_rankEnded && (one.pid == m_child || one.pid == m_mpiPid)) || (endedWell && one.inOwnSession);
        });
        if (!victims.empty()) {
            fault({kBackgroundEndedCode,
                   "Background processes of the program were ended with the job (" + namesOf(victims) + ").",
                   "Their output may be incomplete."});
        }
    }
    // The rank goes first, because it would run on, and write files, between gdb's death and its own.
    if (m_gdb.pid > 0) {
        ::kill(m_gdb.pid, SIGSTOP); // so that it does not report the rank's death as a crash
    }
    killRank();
    killGdb();
    m_segments.remove();
    if (!finished) {
        process::killOwnGroup();
    }
    if (!endedWell) {
        process::killDescendants();
    }
}

void Session::killGdb() {
    if (m_gdb.pid > 0) {
        m_exitAsked = true;
        killWatchedGdb(m_gdb.pid);
    }
}

/// Looks at what the library says, and now and then at what it has recorded, so that of a recording that the
/// program overwrites no more is lost than the last moment.
void Session::lookAtMapping(std::int64_t now) {
    MappingGuard& guard = m_mapping.guard();
    if (now - m_lastLook < kProgressNs) {
        guard.look();
    } else {
        m_lastLook = now;
        guard.lookAtAll();
    }
    // The launcher's second process speaks for all.
    if (m_setup.rank == 1 && guard.header().worldSize.load() == 1 && !std::exchange(m_loneWorldTold, true)) {
        fault({"mpi-lone-world",
               "The launcher started " + std::to_string(std::max(launcherPlace().size, 2)) +
                   " processes, but MPI_COMM_WORLD has 1: each process is a job of one rank.",
               "Use the launcher of the MPI library that the program is linked with. If this is that launcher, the "
               "installation is faulty, as MPICH is in Ubuntu 24.04."});
    }
    if (guard.overwritten() && !m_overwrittenTold) {
        m_overwrittenTold = true;
        fault({"recording-overwritten",
               "The recording of rank " + std::to_string(m_setup.rank) + " was overwritten by the program (" +
                   guard.what() + "): it ends with event " +
                   std::to_string(guard.header().eventCount.load(std::memory_order_relaxed)) + ".",
               "It writes to memory that is not its own: a memory checker (-fsanitize=address, valgrind) "
               "finds where. What was recorded before stays, and the rank can be stopped and looked at as "
               "before."});
    }
}

void Session::sendState(Report report) {
    const std::int64_t now = monotonicNs();
    lookAtMapping(now);
    if (!m_window.open()) {
        return; // after an outage, only the latest state counts
    }
    const trace::MappingHeader& header = m_mapping.guard().header();
    messages::State state = messages::stateOf(header);
    state.pid = rankPid();
    state.code = header.stopCode.load();
    state.atGate = state.state == trace::RankState::AtGate && header.gateOpen.load() == 0;
    state.alive = !m_endTold;
    if (m_endTold) {
        state.waitStatus = m_rankStatus;
        state.endedWithJob = m_endedWithJob;
        state.retired = m_retired;
    }
    state.gdbPid = std::max(m_gdb.pid, 0);
    state.gdbLoss = m_gdbLoss;
    state.gdbOutdated = m_gdbOutdated;
    state.provisional = provisional();
    state.formerProcesses = m_formerCount;
    state.background = m_backgroundTold;
    state.recordingOff = static_cast<int>(header.recordingOff.load());
    // A relay that dies may take some progress with it, so the whole state is then sent again.
    std::string text = wire::encode(state) + char(m_window.isRelayed());
    if (m_rewind) {
        state.progress = m_rewind->progress();
    }
    state.progress.event = header.eventCount.load(std::memory_order_acquire);
    state.progress.insideCall = header.insideCall.load(std::memory_order_acquire) != 0;
    state.progress.pollOpen = header.pollOpen.load(std::memory_order_acquire) != 0;
    const std::string progress = wire::encode(state.progress);
    const bool isProgressDue = report == Report::Exact && now - m_lastStateTime >= kProgressNs;
    if (text == m_lastState && (progress == m_lastProgress || !isProgressDue)) {
        return;
    }
    if (text == m_lastState && m_window.isRelayed()) {
        m_window.send(kRelayChannel, RelayControl{.progress = {state.progress}}.encode());
    } else {
        m_window.send(Channel::State, wire::encode(state));
    }
    m_lastState = std::move(text);
    m_lastProgress = progress;
    m_lastStateTime = now;
}

} // namespace stopline::agent
