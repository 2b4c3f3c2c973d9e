#pragma once

#include "replay/debugger/rewind/rewinder.h"

#include <QObject>

#include <functional>
#include <vector>

namespace stopline::replay {

class BreakpointTable;
struct Core;
class RankTable;
class RankTargets;
class StopLocator;

/// Makes the ranks ready for the user after a rewind, whichever Rewinder moved them. StopSystem owns it.
class ArrivalHandler : public QObject {

  public:
    ArrivalHandler(Core& core, BreakpointTable& breakpoints, RankTargets& targets, StopLocator& locator);

    /// Notes the ranks' positions, inserts the breakpoints, and calls `done` from the event loop once all
    /// source lines are known.
    void settle(const std::vector<RankArrival>& arrivals, bool departed, const std::function<void()>& done);

  private:
    const RankTable& m_ranks;
    BreakpointTable& m_breakpoints;
    RankTargets& m_targets;
    StopLocator& m_locator;
};

} // namespace stopline::replay
