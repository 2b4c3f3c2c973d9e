// Chooses the checkpoints that shadow replays take while a rank is stopped.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

#include <optional>
#include <set>

namespace stopline::agent {

/// False for the checkpoints near the user's places, which are soon replaced.
[[nodiscard]] constexpr bool isLasting(const trace::CheckpointInfo& info) {
    return trace::isHistory(info) || info.replayed == trace::kFillsGap;
}

struct ShadowTask {
    trace::ShadowKind kind = trace::ShadowKind::None;
    std::uint64_t event = 0;

    friend bool operator==(const ShadowTask&, const ShadowTask&) = default;
};

/// Gives out the tasks of a shadow, one at a time. IdleShadow owns it, and makes a new one for each place.
class ShadowPlan {
  public:
    /// A checkpoint this close to a place does not help with the next steps back.
    static constexpr std::uint64_t kNearEvents = 4;
    static constexpr TimeNs kLongGapNs = 2'000'000'000;

    struct History {
        std::span<const trace::CheckpointInfo> checkpoints;
        std::uint64_t lastEvent = 0;
        TimeNs lastTime = 0; ///< execution time of the last call; 0 if unknown
        /// Copies of the rank that fit beside its lasting checkpoints.
        std::uint64_t freeCopies = 0;
        std::size_t freeSlots = 0; ///< for checkpoints that fill gaps
    };

    /// `place` is the event from which the user may step back, or zero if there is none.
    explicit ShadowPlan(std::uint64_t place) : m_place(place > kNearEvents ? place : 0) {}

    /// First the gaps on the way to the place, then the place, then the other gaps. No task is given twice,
    /// so the plan ends even if the replays fail.
    [[nodiscard]] std::optional<ShadowTask> next(const History& history);

  private:
    std::uint64_t m_place;
    std::set<std::uint64_t> m_triedGaps; ///< by their first events
};

} // namespace stopline::agent
