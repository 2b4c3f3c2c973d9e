#include "replay/debugger/session/jobs/departure_handler.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/jobs/execution_switcher.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/debugger/session/record/launch_files.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/trace_follower.h"

namespace stopline::replay {

DepartureHandler::DepartureHandler(Core& core, RecordSystem& record, ExecutionSwitcher& switcher)
    : m_events(core.events), m_ranks(core.ranks), m_rewind(core.rewind), m_notices(core.notices),
      m_launchFiles(record.launchFiles), m_departures(record.departures), m_follower(record.follower),
      m_switcher(switcher) {}

void DepartureHandler::handle(const Departure& found, const CancelReason& why, const QString& remedy) {
    const QString text = why.text();
    m_follower.forget();
    if (m_launchFiles.rebuilt().isEmpty()) {
        m_notices.say(Severity::Error, text, remedy);
    } else {
        m_notices.say(
            Severity::Error, text,
            QStringLiteral("%1 has been built anew since the run was recorded, which may be the cause. "
                           "Restart records the new program. The diagram now shows this execution; you can "
                           "go on from here.")
                .arg(m_launchFiles.rebuilt().join(QStringLiteral(" and "))));
    }
    m_departures.conclude(found);
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        rank->link()->leaveOrder();
        if (!m_rewind.moving()) {
            rank->link()->setThreshold(kNoThreshold); // its data may have differed as well, just now
        }
    }
    m_switcher.branchAt(found);
    emit m_events.departed(found);
    if (m_rewind.moving()) {
        m_rewind.cancel(why);
    } else {
        emit m_events.operationFinished(false, text);
    }
}

} // namespace stopline::replay
