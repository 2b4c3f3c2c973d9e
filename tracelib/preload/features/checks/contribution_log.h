// Keeps the live rank's latest contributions to small reductions for the flight recorder.
#pragma once

#include "tracelib/format/logs/contributions.h"
#include "tracelib/preload/rank/mpi/call.h"

namespace stopline::preload {

/// The one instance lies in replay_layer.cpp. It belongs to the thread that has the CallTurn.
class ContributionLog {
  public:
    void open(const trace::DataControl& control);
    /// Call it before MPI, which may overwrite the contribution or never return.
    [[gnu::always_inline]] void note(CallView call) {
        if (call.spec->action >= Action::Reduce && call.spec->action <= Action::Exscan &&
            m_rings != nullptr) {
            noteReduction(call);
        }
    }

  private:
    void noteReduction(const LoggedCall& call);

    trace::ContributionRings* m_rings = nullptr;
    std::uint64_t m_counts[trace::ContributionRings::kRings] = {};
    bool m_knowsOperations = false;
};

} // namespace stopline::preload
