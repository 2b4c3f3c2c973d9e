#include "replay/debugger/session/control/job_commands.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/jobs/execution_outcome.h"
#include "replay/debugger/session/jobs/job_control.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/jobs/recording_setup.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/stop_system.h"

#include <QString>

namespace stopline::replay {

JobCommands::JobCommands(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                         const VerbRules& rules, RewindOperation& operation)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_notices(core.notices), m_order(record.order),
      m_outcome(jobs.outcome), m_tracker(stops.tracker), m_setup(jobs.setup), m_jobControl(jobs.jobControl),
      m_rules(rules), m_operation(operation) {}

void JobCommands::run() {
    if (!m_rules.whyNot(Verb::Run).isEmpty()) {
        m_notices.say(Severity::Warning, m_rules.whyNot(Verb::Run), {});
        return;
    }
    startFresh();
}

void JobCommands::restart() {
    m_operation.cancelSurvey(tr("the job was started again"));
    if (!m_rules.whyNot(Verb::Restart).isEmpty() && !m_rewind.moving()) {
        m_notices.say(Severity::Warning, m_rules.whyNot(Verb::Restart), {});
        return;
    }
    m_operation.abandon();
    startFresh();
}

void JobCommands::replay() {
    m_operation.cancelSurvey(tr("the job was started again"));
    if (const QString why = m_rules.whyNot(Verb::Replay); !why.isEmpty()) {
        m_notices.refuse(why);
        return;
    }
    const auto start = [this] {
        m_tracker.begin(Verb::Replay);
        JobStart how;
        how.replay = true;
        how.ready = [this] {
            m_order.sayUnforced();
            m_order.sayMarks();
        };
        m_jobControl.start(how);
    };
    m_operation.surveyToEndJob(verbName(Verb::Replay), start, StartCause::Replay);
}

void JobCommands::kill() {
    if (!m_ranks.alive() && !m_ranks.retired()) {
        return;
    }
    m_order.cancel();
    m_outcome.noteKill();
    emit killing();
    m_operation.cancelSurvey(tr("the job was killed"));
    m_rewind.cancel({.cause = tr("the job was killed")});
    m_ranks.returnAllToLive();
    if (m_ranks.job()) {
        m_ranks.job()->kill(
            LastSteps::Read); // where it stands is what they want to see who kill a job that hangs
    }
}

void JobCommands::startFresh() {
    m_setup.beginFresh();
    m_jobControl.start({});
    m_tracker.begin(Verb::Run);
}

} // namespace stopline::replay
