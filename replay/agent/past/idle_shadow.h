#pragma once

#include "replay/agent/past/checkpoint_set.h"
#include "replay/agent/plans/shadow_plan.h"

#include <memory>

namespace stopline::agent {

/// Runs the replays of a ShadowPlan one after another, at a low priority. RankReplays owns it. At most one of
/// its replays runs at a time.
class IdleShadow {
  public:
    IdleShadow(const trace::DataControl& control, CheckpointSet& checkpoints)
        : m_control(control), m_checkpoints(checkpoints) {}

    /// Replaces the plan, unless the one in progress has the same place.
    void plan(std::uint64_t place);
    /// Ends the replay and the plan.
    void stop();
    /// Removes a finished replay. True if it is time for startNext().
    [[nodiscard]] bool awaitsTask();
    /// `live` is the header of the live rank, and `end` the end of its log.
    void startNext(const ShadowPlan::History& history, const trace::MappingHeader& live,
                   const trace::LogPosition& end);

    [[nodiscard]] ReplayProcess* process() const { return m_process.get(); }
    /// The copies of the rank that its task needs, with one checkpoint.
    [[nodiscard]] std::uint64_t neededCopies() const;
    /// False also once its memory has passed to its only checkpoint.
    [[nodiscard]] bool occupiesMemory() const;

  private:
    const trace::DataControl& m_control;
    CheckpointSet& m_checkpoints;
    std::optional<ShadowPlan> m_plan;
    std::uint64_t m_place = 0;
    ShadowTask m_task;
    std::unique_ptr<ReplayProcess> m_process;
    std::int64_t m_awaitsCheckpointUntil = 0;
};

} // namespace stopline::agent
