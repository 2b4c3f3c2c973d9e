#include "tracelib/preload/features/checkpoint/history_pause.h"

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/rank.h"

#include <csignal>

namespace stopline::preload {

namespace {

/// A program with a timer or with children would never get an image otherwise.
bool isRoutineSignal(int number) {
    return number == SIGALRM || number == SIGVTALRM || number == SIGPROF || number == SIGCHLD;
}

} // namespace

/// Excluded pages suggest that others are registered too.
bool HistoryPause::canForkDespite(trace::ForkHazard hazard) {
    return hazard == trace::ForkHazard::ExcludedMemory && kernelCopiesPinnedPages();
}

HistoryPause::HistoryPause(trace::DataControl& control, const trace::LogPosition& position)
    : m_control(control), m_cut(control.history.wantedCut.load()), m_begin(kernelTime()) {
    control.history.cutPosition = position;
    control.history.takenCut.store(m_cut, std::memory_order_release);
}

void HistoryPause::awaitImage() {
    constexpr TimeNs kLookNs = 100'000'000;
    trace::HistoryControl& history = m_control.history;
    const bool hasForked = m_control.historySlot.state.load() != trace::CheckpointSlot::State::Free;
    history.wasRefused = hasForked ? 0 : 1;
    history.forkedCut.store(m_cut, std::memory_order_release);
    kernel(SYS_kill, m_control.agent, SIGCHLD);
    for (std::uint64_t handled = rank.handlers.runs(); hasForked;) {
        const std::uint32_t released = history.releasedCut.load();
        const TimeNs left = m_begin + history.longestPauseNs - kernelTime();
        const std::uint64_t runs = rank.handlers.runs();
        const bool wasSignalled = runs != handled && !isRoutineSignal(rank.handlers.lastSignal());
        handled = runs;
        if (released >= m_cut || left <= 0 || wasSignalled ||
            m_control.limit.load() != trace::DataLimit::None) {
            break;
        }
        futexWait(history.releasedCut, released, std::min(left, kLookNs));
    }
    history.pauseNs = kernelTime() - m_begin;
    history.resumedCut.store(m_cut, std::memory_order_release);
    kernel(SYS_kill, m_control.agent, SIGCHLD);
}

} // namespace stopline::preload
