#include "replay/agent/live/rank_holds.h"

#include "gdbmi/base/process/shared_block.h"

#include <cerrno>
#include <utility>

namespace stopline::agent {

void RankHolds::lift(trace::DataControl& control, bool lifted) {
    if (const std::uint32_t holds = control.holdsFailure.load(); lifted && holds != 0) {
        m_lifted = holds;
        process::storeAndWake(control.holdsFailure, 0);
    } else if (!lifted && m_lifted != 0) {
        control.holdsFailure = std::exchange(m_lifted, 0);
    }
}

void RankHolds::endHistory(trace::DataControl& control) {
    control.diskError = ENOTCONN;
    control.limit = trace::DataLimit::Disk;
    process::storeAndWake(control.holdsFailure, 0);
}

} // namespace stopline::agent
