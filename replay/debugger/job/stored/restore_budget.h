// The memory that restored ranks may take on this host.
#pragma once

#include "replay/protocol/checkpoint_image.h"

#include <QString>

#include <span>

namespace stopline::replay {

/// What one rank needs. Each process counts with all its memory, as in Slurm's accounting.
struct RankNeed {
    std::uint64_t checkpointBytes = 0; ///< This memory holds its images, and the checkpoints of its replays.
    std::uint64_t restingBytes = 0;    ///< The rank takes this much while it stands at its end.
    std::uint64_t movingBytes = 0;     ///< It takes this much while it is searched, and goes back.
};

/// A snapshot of the free memory at its construction. RestoredRanks owns it.
class RestoreBudget {
  public:
    /// Takes what is free now within the limits of the host, the cgroup and the Slurm job.
    RestoreBudget();

    [[nodiscard]] std::uint64_t roomBytes() const { return m_room; }
    [[nodiscard]] RankNeed needOf(std::span<const agent::CheckpointImage> images) const;
    /// "only 900 MiB of Slurm's limit of 1 GiB are free"
    [[nodiscard]] QString roomText() const;

  private:
    std::uint64_t m_room = 0;
    std::uint64_t m_limit = 0;
    bool m_isOfSlurm = false;
};

} // namespace stopline::replay
