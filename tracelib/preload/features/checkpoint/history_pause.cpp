#include "tracelib/preload/features/checkpoint/history_pause.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/format/process_stat.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/inputs/long_receive.h"
#include "tracelib/preload/features/inputs/shared_mappings.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/process/program_timers.h"
#include "tracelib/preload/rank/process/rank.h"

#include <csignal>
#include <cstdio>
#include <sys/resource.h>

namespace stopline::preload {

using trace::PauseEnd;

namespace {

/// MPI's threads and the kernel can still write to the rank's memory, which copies those pages.
constexpr std::uint64_t kMostCopiedInPause = std::uint64_t{8} << 20;

SignalMask pendingSignals() {
    SignalMask pending = 0;
    kernel(SYS_rt_sigpending, &pending, sizeof pending);
    return pending;
}

/// Such a signal is pending only because the pause blocks it.
bool hasNoEffect(int number) {
    SignalAction action{};
    kernelAction(number, nullptr, &action);
    const bool isIgnoredByDefault = number == SIGWINCH || number == SIGURG || number == SIGCONT;
    return action.handler == reinterpret_cast<void*>(SIG_IGN) ||
           (action.handler == reinterpret_cast<void*>(SIG_DFL) && isIgnoredByDefault);
}

long pageFaultsOfProcess() {
    rusage usage{};
    kernel(SYS_getrusage, RUSAGE_SELF, &usage);
    return usage.ru_minflt;
}

/// A process becomes a zombie only after it has returned its memory.
bool holdsMemory(int pid) {
    char path[32];
    char text[256];
    std::snprintf(path, sizeof path, "/proc/%d/stat", pid);
    readText(path, text, sizeof text);
    return pid > 0 && text[0] != '\0' && !trace::ProcessStatView(text).hasEnded();
}

} // namespace

/// Excluded pages suggest that others are registered too.
bool HistoryPause::canForkDespite(trace::ForkHazard hazard) {
    return hazard == trace::ForkHazard::ExcludedMemory && kernelCopiesPinnedPages();
}

HistoryPause::HistoryPause(trace::DataControl& control, const trace::LogPosition& position)
    : m_control(control), m_cut(control.history.wantedCut.load()), m_begin(kernelTime()),
      m_signalsBefore(control.pause.urgentSignals.load()), m_pendingBefore(pendingSignals()) {
    control.pause.end = PauseEnd::None;
    control.historySlot.pid = 0;
    control.history.cutPosition = position;
    control.history.takenCut.store(m_cut, std::memory_order_release);
}

bool HistoryPause::mayFork() {
    if (m_begin >= m_control.pause.limitNs.load()) {
        m_control.pause.end = PauseEnd::Timer;
    } else if (LongReceive::isAnyUnderWay()) {
        m_control.pause.end = PauseEnd::Growth;
    }
    return m_control.pause.end.load() == PauseEnd::None;
}

bool HistoryPause::hasUrgentSignal(SignalMask programsMask) const {
    const SignalMask arrived = pendingSignals() & ~m_pendingBefore;
    for (int number = 1; number < NSIG; ++number) {
        // The program takes a signal that it blocks with sigwait or signalfd.
        if ((arrived & maskOf(number)) != 0 && !programTimers.isRoutine(number) &&
            ((programsMask & maskOf(number)) != 0 || !hasNoEffect(number))) {
            return true;
        }
    }
    return m_control.pause.urgentSignals.load() != m_signalsBefore;
}

PauseEnd HistoryPause::reasonToEnd(SignalMask programsMask) const {
    const TimeNs now = kernelTime();
    if (m_control.history.releasedCut.load() >= m_cut) {
        return PauseEnd::Released;
    }
    if (now >= m_control.pause.limitNs.load()) {
        return PauseEnd::Timer;
    }
    if (now >= m_begin + m_control.history.longestPauseNs) {
        return PauseEnd::LongestPause;
    }
    if (hasUrgentSignal(programsMask)) {
        return PauseEnd::Signal;
    }
    if (std::uint64_t(pageFaultsOfProcess() - m_faultsAtFork) * machine::pageBytes() > kMostCopiedInPause) {
        return PauseEnd::Growth;
    }
    return m_control.limit.load() != trace::DataLimit::None ? PauseEnd::EndOfLog : PauseEnd::None;
}

void HistoryPause::awaitImage(SignalMask programsMask) {
    constexpr TimeNs kLookNs = 4'000'000;
    trace::HistoryControl& history = m_control.history;
    m_faultsAtFork = pageFaultsOfProcess();
    history.wasRefused = 0;
    history.forkedCut.store(m_cut, std::memory_order_release);
    kernel(SYS_kill, m_control.agent, SIGCHLD);
    PauseEnd end = PauseEnd::None;
    while (true) {
        const std::uint32_t released = history.releasedCut.load();
        if (end = reasonToEnd(programsMask); end != PauseEnd::None) {
            break;
        }
        futexWait(history.releasedCut, released, kLookNs);
    }
    m_control.pause.end = end;
    endForks();
    if (end == PauseEnd::Released && m_control.pause.writtenCut.load() == m_cut) {
        markChangedPages();
    }
}

/// Each page that the rank wrote while a fork exists would be copied. The rank does not wait for the agent
/// to kill them, because that may be busy.
void HistoryPause::endForks() const {
    constexpr TimeNs kPatience = 10'000'000'000;
    constexpr timespec kLook{0, 500'000};
    const trace::CheckpointSlot& slot = m_control.historySlot;
    for (const TimeNs deadline = kernelTime() + kPatience; kernelTime() < deadline;
         kernel(SYS_nanosleep, &kLook, 0)) {
        if (slot.state.load() == trace::CheckpointSlot::State::Claimed) {
            continue; // the checkpoint has not told its pid yet
        }
        const int checkpoint = slot.pid.load();
        if (!holdsMemory(checkpoint)) {
            return;
        }
        kernel(SYS_kill, checkpoint, SIGKILL);
    }
    trace::reportTimeout("the end of a set's forks");
}

void HistoryPause::markChangedPages() const {
    const trace::PauseControl& pause = m_control.pause;
    for (const trace::ChangedRange& range :
         std::span(pause.changed, std::min(pause.changedCount, trace::PauseControl::kChangedRanges))) {
        dataLog.logger.windows().markChanged({range.begin, range.end - range.begin});
        sharedMappings.markChanged({range.begin, range.end - range.begin});
    }
}

void HistoryPause::finish() {
    trace::HistoryControl& history = m_control.history;
    if (history.forkedCut.load() != m_cut) {
        history.wasRefused = 1;
        history.forkedCut.store(m_cut, std::memory_order_release);
    }
    history.pauseNs = kernelTime() - m_begin;
    history.resumedCut.store(m_cut, std::memory_order_release);
    kernel(SYS_kill, m_control.agent, SIGCHLD);
}

} // namespace stopline::preload
