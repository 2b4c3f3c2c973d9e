// The live rank's part in a set of images of a long history. See resources/docs/internals/history.md.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/preload/rank/process/signals.h"

namespace stopline::preload {

/// One pause of the live rank. It lies on the stack of ReplayLayer::cutHistory(), from just before the fork
/// of a cut until the rank goes on. The live rank must call finish(), whether or not it has forked.
class HistoryPause {
  public:
    [[nodiscard]] static bool isWanted(const trace::HistoryControl& history) {
        return history.wantedCut.load(std::memory_order_relaxed) >
               history.takenCut.load(std::memory_order_relaxed);
    }

    /// The agent reads pages that are excluded from forks from the waiting rank.
    [[nodiscard]] static bool canForkDespite(trace::ForkHazard hazard);

    /// From here on, the rank keeps the messages that may cross the cut.
    HistoryPause(trace::DataControl& control, const trace::LogPosition& position);
    /// Returns false if the set is given up already, if a timer leaves no time, or if a fork would need
    /// memory.
    [[nodiscard]] bool mayFork();
    /// Call it after the fork, while the other threads are held and all signals are blocked. `programsMask`
    /// is the mask that the thread had before. The pages stay shared while the rank waits, so the image needs
    /// no memory. The forks are gone when this returns, also if the image is given up.
    void awaitImage(SignalMask programsMask);
    /// Lets the rank go on, whether or not it has forked.
    void finish();

  private:
    [[nodiscard]] trace::PauseEnd reasonToEnd(SignalMask programsMask) const;
    [[nodiscard]] bool hasUrgentSignal(SignalMask programsMask) const;
    void endForks() const;
    void markChangedPages() const;

    trace::DataControl& m_control;
    std::uint32_t m_cut;
    TimeNs m_begin;
    std::uint32_t m_signalsBefore;
    SignalMask m_pendingBefore;
    long m_faultsAtFork = 0;
};

} // namespace stopline::preload
