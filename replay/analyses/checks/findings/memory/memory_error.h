#pragma once

#include "replay/analyses/checks/findings/memory/memory_place.h"

namespace stopline::replay {

/// Builds the finding for one memory problem of one rank, other than growth.
class MemoryError {
  public:
    /// The problem must outlive it. `send` has brought the unset value.
    MemoryError(const Evidence& evidence, RankId rank, const memory::Problem& problem, MaybeCall send = {});

    /// Returns a key that is equal for the same defect on all ranks, and for all instructions of a line.
    [[nodiscard]] QString key() const;
    [[nodiscard]] Finding finding() const;

  private:
    [[nodiscard]] FindingKind kind() const;
    [[nodiscard]] QString text() const;
    [[nodiscard]] QString blockText() const;
    [[nodiscard]] QString distanceText() const;
    [[nodiscard]] QString unsetText() const;
    [[nodiscard]] QString effectText() const;
    [[nodiscard]] QString accessAction() const;
    [[nodiscard]] std::vector<FindingSide> sides() const;

    RankId m_rank;
    const memory::Problem& m_problem;
    MemoryPlace m_access;
    MemoryPlace m_release;
    MemoryPlace m_allocation; ///< The allocation, or the declaration of a stack variable.
    MemoryPlace m_effect;
    std::optional<FindingSide> m_send;
};

} // namespace stopline::replay
