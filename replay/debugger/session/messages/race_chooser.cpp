#include "replay/debugger/session/messages/race_chooser.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/control/control_system.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/undo_commands.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/jobs/execution_switcher.h"
#include "replay/debugger/session/jobs/job_control.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"
#include "replay/model/message_races/races.h"

#include <QObject>
#include <QString>

#include <optional>
#include <string>
#include <utility>

namespace stopline::replay {

RaceChooser::RaceChooser(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                         ControlSystem& control)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices), m_recording(record.recording),
      m_history(record.history), m_executions(record.executions), m_tracker(stops.tracker),
      m_jobControl(jobs.jobControl), m_rules(control.rules), m_operation(control.operation),
      m_switcher(jobs.switcher), m_undoCommands(control.undoCommands) {}

void RaceChooser::takeInstead(CallRef call, CallRef send, MaybeCall insteadOf) {
    m_operation.cancelSurvey(QObject::tr("the job was started again"));
    if (m_rules.blocked(Verb::Replay)) {
        m_notices.refuse(m_rules.whyNot(Verb::Replay));
        return;
    }
    if (m_ranks.alone()) {
        m_notices.refuse(QObject::tr(
            "a rank that runs alone cannot take another message; open the recording without --rank"));
        return;
    }
    std::optional<Choice> choice;
    std::string why = "no such race is known";
    for (const Race& race : m_recording.get().races().racesOf(call)) {
        if (choice || (insteadOf && race.send != insteadOf)) {
            continue;
        }
        if (race.send && *race.send == send) {
            why = "it is the one that came";
        }
        for (const Alternative& one : m_recording.get().races().alternatives(race)) {
            if (one.send != send) {
                continue;
            }
            why.clear();
            if (Choice made = choiceOf(m_recording.timeline(), race, one, why); why.empty()) {
                choice = std::move(made);
            }
        }
    }
    if (!choice) {
        m_notices.refuse(
            QObject::tr("This message cannot be taken instead: %1").arg(QString::fromStdString(why)));
        return;
    }
    const ChosenMessage wanted{call.rank, m_recording.timeline().call(call).begin, send.rank,
                               m_recording.timeline().call(send).begin, choice->race.send};
    if (const KeptExecution* kept = m_executions.madeBy(wanted)) {
        m_notices.say(
            Severity::Warning,
            QObject::tr("Execution %1 took that message there already: it is shown, and nothing is run.")
                .arg(kept->head.number),
            QObject::tr("Replay run executes it again."));
        m_undoCommands.showExecution(kept->head.number);
        return;
    }
    m_operation.surveyToEndJob(QObject::tr("Taking another message"),
                               [this, choice = *choice] { start(choice); });
}

void RaceChooser::start(const Choice& choice) {
    const Timeline& timeline = m_recording.timeline();
    const Call taken = timeline.call(choice.race.call);
    const EventIndex raceBegin = taken.begin;
    const QString who =
        QStringLiteral("rank %1's %2 at event %3")
            .arg(rankText(choice.race.call.rank),
                 functionText(timeline.details(choice.race.call.rank, taken.beginDetails).function))
            .arg(taken.begin.value());
    const bool probe = choice.race.kind == RaceKind::Probe || choice.race.kind == RaceKind::FailedProbe;
    QString text =
        QStringLiteral("%1 %2 rank %3's message")
            .arg(who, probe ? QStringLiteral("sees") : QStringLiteral("takes"), rankText(choice.sender));
    if (m_recording.get().races().racesOf(choice.race.call).size() > 1 && choice.race.send) { // which of them
        text += QStringLiteral(" instead of rank %1's of event %2")
                    .arg(rankText(choice.race.send->rank))
                    .arg(timeline.call(*choice.race.send).begin.value());
    }
    const bool sentLater = choice.sendBegin > choice.upTo[std::size_t(choice.sender.value())];
    Command made = m_tracker.describe(Verb::Run);
    made.stood = m_ranks.anyoneLives();
    made.execution = m_executions.shown().number;
    m_switcher.branch(choice, text);
    m_notices.say(Severity::Info, QStringLiteral("Execution %1: %2 instead of the recorded one. Calls that "
                                                 "do not depend on this match are replayed, and the others "
                                                 "run live.")
                                      .arg(m_executions.shown().number)
                                      .arg(text));
    if (sentLater) {
        m_notices.sayOfExecution(
            Severity::Warning,
            QStringLiteral("In the recording, rank %1 sent that message after a call that MPI blocked until "
                           "the %2 had completed.")
                .arg(rankText(choice.sender), probe ? QStringLiteral("probe") : QStringLiteral("receive")),
            QStringLiteral("If MPI blocks that call again, the message never arrives. Pause shows which "
                           "ranks wait, and Executions lists the earlier runs."));
    }
    JobStart how;
    how.replay = true;
    m_jobControl.start(how);
    made.shown.note = text;
    m_history.begin(std::move(made));
    if (const auto race = m_recording.timeline().callAt(choice.race.call.rank, raceBegin)) {
        emit m_events.raceReached(*race); // what it got before is not shown any more
    }
    emit m_events.executionsChanged(); // last: the whole of the new one is what is looked at
}

} // namespace stopline::replay
