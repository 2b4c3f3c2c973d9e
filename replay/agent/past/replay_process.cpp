#include "replay/agent/past/replay_process.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/threads.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/fork_request.h"

#include <csignal>
#include <cstdio>
#include <sys/wait.h>

namespace stopline::agent {

namespace {

constexpr std::int64_t kStallNs = 3'000'000'000;

} // namespace

std::string reasonOf(const trace::ReplayControl& replay) {
    return {replay.reason, ::strnlen(replay.reason, sizeof replay.reason)};
}

std::int64_t processorTime(pid_t pid) {
    clockid_t clock{};
    timespec used{};
    if (pid > 0 && ::clock_getcpuclockid(pid, &clock) == 0) {
        ::clock_gettime(clock, &used);
    }
    return used.tv_sec * 1'000'000'000 + used.tv_nsec;
}

ReplayProcess::ReplayProcess(const trace::MappingHeader& live, const trace::LogPosition& end) {
    if (!valid()) {
        return;
    }
    trace::MappingHeader& own = header();
    own.magic = trace::kMappingMagic;
    own.formatVersion = trace::kFormatVersion;
    own.headerBytes = sizeof own;
    own.state = static_cast<std::uint32_t>(trace::RankState::Running);
    own.threshold = kNoThreshold.value();
    own.stopCount = trace::kMaxStops; // there is no room for stop records
    own.stopFunction = live.stopFunction.load();
    own.libraryBase = live.libraryBase.load();
    own.mpiLinked = live.mpiLinked.load();
    own.worldRank = live.worldRank.load();
    own.worldSize = live.worldSize.load();
    replay().end = end;
}

ReplayProcess::~ReplayProcess() {
    if (m_pid > 0) {
        ::kill(m_pid, SIGKILL);
    }
}

bool ReplayProcess::start(trace::CheckpointSlot& checkpoint) {
    const auto request = static_cast<std::uint32_t>(m_control.descriptor());
    header().eventCount = checkpoint.info.event;
    m_progressTime = monotonicNs();
    if (!requestFork(checkpoint, request)) {
        return false;
    }
    if (const pid_t child = header().pid.load(); child > 0 && process::isDescendant(child)) {
        m_pid = child;
    } else {
        fail("cannot be forked from its checkpoint: the host is out of memory or processes");
    }
    return true;
}

void ReplayProcess::fail(const std::string& reason) const {
    if (ended() == trace::PastEnd::None) {
        std::snprintf(replay().reason, sizeof replay().reason, "%s", reason.c_str());
        replay().ended = trace::PastEnd::Failed;
    }
}

void ReplayProcess::noteDifference(const char* cause) {
    if (!m_difference && !trace::isSerious(replay().differs.load())) {
        m_difference.emplace().event = header().eventCount.load();
        std::snprintf(m_difference->cause, sizeof m_difference->cause, "%s", cause);
    }
}

std::optional<trace::Difference> ReplayProcess::difference() const {
    if (m_difference || replay().differs.load() == 0) {
        return m_difference;
    }
    trace::Difference found = replay().difference;
    found.cause[sizeof found.cause - 1] = '\0'; // the program can overwrite the block
    return found;
}

trust::Report ReplayProcess::trustReport() const {
    const trace::Difference found = difference().value();
    trust::Report report{trust::Report::Source::PastProcess};
    report.raise({m_difference ? trust::Sign::OtherData : trust::signOf(replay().differs.load()), found.cause,
                  found.event, m_difference ? 0 : m_control->trust.site});
    return report;
}

void ReplayProcess::reaped(pid_t pid, int status) {
    if (pid == m_pid) {
        m_pid = 0;
        if (WIFSIGNALED(status) && WTERMSIG(status) == SIGSYS) { // posix_spawn blocks the filter's signal
            fail("starts another program, or makes a system call while it blocks all signals");
        }
        fail(WIFSIGNALED(status) ? "lost its past process to signal " + std::to_string(WTERMSIG(status))
                                 : "exited early in the replay");
    }
}

void ReplayProcess::checkForEndlessLoop(std::int64_t liveProcessorTime) {
    constexpr std::int64_t kMostSlowdown = 4;
    const std::int64_t used = processorTime(m_pid);
    if (replay().calls.load() != m_calls || replay().inCall.load() != 0) {
        m_calls = replay().calls.load();
        m_cpuTimeAtCall = used;
    } else if (used > m_cpuTimeAtCall + kStallNs + kMostSlowdown * liveProcessorTime &&
               process::tracerOf(m_pid) == 0) {
        fail(
            "stays in a loop that it left in the live run; it may poll a shared window without MPI_Win_sync, "
            "or its threads may race");
    }
}

void ReplayProcess::checkProgress() {
    if (m_pid <= 0) {
        return;
    }
    const bool traced = process::tracerOf(m_pid) != 0;
    if (traced && process::hasEnded(m_pid)) {
        reaped(m_pid, process::zombieStatus(m_pid)); // gdb does not notice the death of a stopped process
        return;
    }
    const std::int64_t cpuTime = processorTime(m_pid);
    if (cpuTime != m_cpuTime || traced || process::ThreadWait::of(m_pid).call != SYS_futex) {
        m_cpuTime = cpuTime;
        m_progressTime = monotonicNs();
    } else if (monotonicNs() > m_progressTime + kStallNs) {
        fail("waits for a thread that its checkpoint lacks");
    }
}

} // namespace stopline::agent
