#pragma once

#include "replay/protocol/kept_history.h"
#include "tracelib/format/control/checkpoint_info.h"

#include <map>
#include <optional>

namespace stopline::agent {

/// Measures how much of its past a rank under the flight recorder really keeps. BudgetKeeper owns it. Its
/// times are in nanoseconds.
class HistoryWatch {
  public:
    /// All sizes are the shares of one rank.
    struct State {
        std::span<const trace::CheckpointInfo> checkpoints;
        TimeNs now = 0;
        std::uint64_t event = 0;
        std::uint64_t logLength = 0;
        std::uint64_t firstLogByte = 0;
        std::uint64_t logShare = 0;
        bool logWraps = false;
        std::uint64_t rankBytes = 0;
        bool needsShadow = false;
        std::uint64_t memoryShare = 0;  ///< The share that --checkpoint-memory allows.
        std::uint64_t usableMemory = 0; ///< the part of it that the free memory allows
        std::uint64_t freeMemory = 0;
        std::uint64_t memoryMargin = 0; ///< This much memory must stay free.
    };

    HistoryWatch(TimeNs wantedNs, std::uint64_t localRanks)
        : m_wantedNs(wantedNs), m_localRanks(localRanks) {}

    /// Call it after the budgets were enforced. It reports the first loss of wanted history, the first loss
    /// of all history, and a rank that is too large. That is repeated if the rank outgrows the advice.
    [[nodiscard]] std::optional<KeptHistory> look(const State& state);

  private:
    struct Growth {
        std::uint64_t rankBytes = 0;
        std::uint64_t event = 0;
        TimeNs time = 0;
    };

    [[nodiscard]] bool hasSettled(const State& state);
    [[nodiscard]] TimeNs ageOf(const trace::CheckpointInfo& checkpoint, const State& state) const;
    [[nodiscard]] KeptHistory describeLoss(const trace::CheckpointInfo& dropped, const State& state) const;
    void adviseOnMemory(KeptHistory& report, std::uint64_t checkpoints, const State& state) const;

    TimeNs m_wantedNs;
    std::uint64_t m_localRanks;
    std::optional<trace::CheckpointInfo> m_oldest;
    std::map<TimeNs, TimeNs> m_seenAt; ///< by CheckpointInfo::time, which in a shadow counts only its work
    Growth m_growth;                   ///< The latest growth of the rank.
    std::uint64_t m_toldRankBytes = 0; ///< The size at which the rank was last reported as too large.
    bool m_hasToldLoss = false;
    bool m_hasToldGap = false;
};

} // namespace stopline::agent
