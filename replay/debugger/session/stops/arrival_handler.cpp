#include "replay/debugger/session/stops/arrival_handler.h"

#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/stop_locator.h"

namespace stopline::replay {

ArrivalHandler::ArrivalHandler(Core& core, BreakpointTable& breakpoints, RankTargets& targets,
                               StopLocator& locator)
    : m_ranks(core.ranks), m_breakpoints(breakpoints), m_targets(targets), m_locator(locator) {}

void ArrivalHandler::settle(const std::vector<RankArrival>& arrivals, bool departed,
                            const std::function<void()>& done) {
    if (departed) {
        for (RankProcess* rank : m_ranks.processes()) {
            rank->setWhy(StopWhy::Departure);
        }
    }
    for (RankProcess* rank : m_ranks.processes()) {
        const auto index = std::size_t(rank->rank().value());
        if (index < arrivals.size() && (rank->stopped() || rank->ended())) {
            m_targets.rememberArrival(rank, arrivals[index]);
        }
    }
    const Countdown inserted([this, done] { m_locator.onceLocated(done); });
    for (RankProcess* rank : m_ranks.processes()) {
        if (!rank->stopped() || departed) {
            continue;
        }
        std::function<void()> applied = [] {};
        if (!rank->gdbDeferred()) {
            inserted.begin();
            applied = inserted;
        } else if (rank->view().past) {
            m_locator.locate(rank, [] {}); // its place may have turned out to lie between events
        }
        rank->gdb()->postAs(mi::Deferred::Patient, [&] {
            rank->gdb()->loadUserLibraries([](const Status&) {});
            m_breakpoints.applyTo(rank, applied);
        });
    }
    QMetaObject::invokeMethod(this, inserted, Qt::QueuedConnection);
}

} // namespace stopline::replay
