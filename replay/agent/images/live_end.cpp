#include "replay/agent/images/live_end.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/stopped_process.h"
#include "replay/agent/images/image_error.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/format/control/recorder_holds.h"

#include <chrono>
#include <csignal>
#include <unistd.h>

namespace stopline::agent {

void LiveEnd::stop(bool jobGoesOn) {
    constexpr std::int64_t kLongestStopNs = 600'000'000'000;
    constexpr int kMostAttempts = 20;
    constexpr useconds_t kBetweenAttemptsUs = 500;
    const trace::MappingHeader& header = m_mapping.guard().header();
    const pid_t pid = header.pid.load();
    if (pid <= 0 || process::hasEnded(pid) || !process::isDescendant(pid)) {
        throw ImageError("its process has ended");
    }
    if (m_control.end.entry == 0) {
        throw ImageError("it has started another program");
    }
    m_deadline = jobGoesOn ? monotonicNs() + kLongestStopNs : 0;
    for (int attempt = 1;; ++attempt) {
        m_stopped = std::make_unique<StoppedRank>(pid, m_lateThreads);
        m_mapping.guard().look();
        // The library is busy with a clock reading, a local call or the log for microseconds only.
        const bool isInLibrary = m_control.inCall.load() != 0 && header.insideCall.load() == 0;
        if (!isInLibrary || isAtEnd() || attempt == kMostAttempts) {
            return;
        }
        m_stopped.reset();
        ::usleep(kBetweenAttemptsUs);
    }
}

FinalState LiveEnd::describe() const {
    STOPLINE_ASSERT(m_stopped != nullptr, "only a stopped rank has a final state");
    const trace::MappingHeader& header = m_mapping.guard().header();
    FinalState state;
    state.reason = static_cast<trace::StopReason>(header.stopReason.load());
    state.code = state.reason != trace::StopReason::None ? header.stopCode.load() : 0;
    state.insideCall = header.insideCall.load() != 0;
    state.pollOpen = header.pollOpen.load() != 0;
    state.inCall = m_control.inCall.load() != 0;
    state.joinWordOffset = m_control.end.joinWordOffset;
    state.savedNs = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
    m_stopped->describe(m_control, header.callerTid.load(), state);
    return state;
}

bool LiveEnd::isAtEnd() const {
    const trace::MappingHeader& header = m_mapping.header();
    return header.state.load() == static_cast<std::uint32_t>(trace::RankState::Stopping) &&
           header.stopCode.load() != trace::kNanStopCode;
}

bool LiveEnd::holdsAtNan() const {
    const trace::MappingHeader& header = m_mapping.header();
    return header.state.load() == static_cast<std::uint32_t>(trace::RankState::Stopping) &&
           header.stopCode.load() == trace::kNanStopCode;
}

bool LiveEnd::handlesTermination() const {
    const pid_t pid = m_mapping.guard().header().pid.load();
    return !isAtEnd() && pid > 0 && !process::hasEnded(pid) &&
           (m_control.end.handlesTermination.load() != 0 || awaitsTermination(pid));
}

std::string LiveEnd::whyRelease() const {
    if (m_stopped == nullptr || isAtEnd()) {
        return {};
    }
    if (m_deadline != 0 && monotonicNs() > m_deadline) {
        return "the job has waited for ten minutes";
    }
    if (m_stopped->hasPending(SIGTERM) && handlesTermination()) {
        return "it has got SIGTERM, which the program handles";
    }
    if (m_deadline != 0 && (m_stopped->hasPending(SIGUSR1) || m_stopped->hasPending(SIGUSR2))) {
        return "it has got a signal, which must not wait";
    }
    return {};
}

void LiveEnd::update() {
    process::StoppedProcess::releaseLate(m_lateThreads);
    reportBlockedHandler();
}

/// A handler that calls malloc can wait for a lock of the code that has crashed. The rank then cannot report
/// its end itself.
void LiveEnd::reportBlockedHandler() {
    constexpr std::int64_t kPatienceNs = 3'000'000'000;
    const pid_t thread = m_control.end.handlingThread.load();
    const bool mayBeBlocked = thread > 0 && m_stopped == nullptr && !isAtEnd() &&
                              (m_control.holdsFailure.load() & trace::kHoldAtFailure) != 0 &&
                              process::isDescendant(thread);
    const int signal = mayBeBlocked ? signalOfBlockedHandler(thread, m_control.end.handledFrame.load()) : 0;
    if (!isCrashSignal(signal)) {
        m_blockedSince = 0;
    } else if (m_blockedSince == 0) {
        m_blockedSince = monotonicNs();
    } else if (monotonicNs() > m_blockedSince + kPatienceNs) {
        m_mapping.header().stopCode = trace::kSignalStopCode + signal;
        m_mapping.header().state = static_cast<std::uint32_t>(trace::RankState::Stopping);
    }
}

} // namespace stopline::agent
