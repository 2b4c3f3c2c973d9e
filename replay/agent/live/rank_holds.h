// Frees a recorded rank from a recorder that cannot serve it.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::agent {

/// The agent's Session owns it. Both functions are async-signal-safe.
class RankHolds {
  public:
    /// While `lifted` is set, the rank does not wait at a failure or a NaN.
    void lift(trace::DataControl& control, bool lifted);
    /// The rank never waits again, and stops logging and forking.
    static void endHistory(trace::DataControl& control);

  private:
    std::uint32_t m_lifted = 0; ///< bits of recorder_holds.h
};

} // namespace stopline::agent
