// The live rank's part in a set of images of a long history. See resources/docs/internals/history.md.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::preload {

/// Lasts from just before the fork of a cut until the rank goes on.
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
    /// After the fork. The pages stay shared while the rank waits, so the image needs no memory. A deadline
    /// or a signal ends the wait, and the agent then gives the image up.
    void awaitImage();

  private:
    trace::DataControl& m_control;
    std::uint32_t m_cut;
    TimeNs m_begin;
};

} // namespace stopline::preload
