#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "tracelib/format/logs/contributions.h"

#include <vector>

namespace stopline::agent {

/// The agent's end of a rank's latest contributions to small reductions. RecorderService owns it.
class RecentContributions {
  public:
    /// Returns the descriptor for RecentControl, or 0 if memory is short.
    [[nodiscard]] int descriptor() const { return m_rings.valid() ? m_rings.descriptor() : 0; }

    /// The rank may be running.
    [[nodiscard]] std::vector<trace::Contribution> copy() const {
        std::vector<trace::Contribution> all;
        if (!m_rings.valid()) {
            return all;
        }
        for (const auto& ring : m_rings->rings) {
            for (const trace::ContributionRings::Slot& slot : ring) {
                const std::uint64_t event = slot.event.load(std::memory_order_acquire);
                const trace::Contribution contribution = slot.contribution;
                std::atomic_thread_fence(std::memory_order_acquire);
                if (event != 0 && slot.event.load(std::memory_order_relaxed) == event) {
                    all.push_back(contribution);
                }
            }
        }
        return all;
    }

  private:
    process::SharedBlock<trace::ContributionRings> m_rings{"stopline-contributions"};
};

} // namespace stopline::agent
