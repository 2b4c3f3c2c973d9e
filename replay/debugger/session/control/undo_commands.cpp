#include "replay/debugger/session/control/undo_commands.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/travel_commands.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/jobs/execution_switcher.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/stop_system.h"

#include <QObject>

#include <utility>

namespace stopline::replay {

namespace {

void surveyFor(RewindOperation& operation, Verb verb, const Command& command,
               const std::function<void()>& then) {
    if (command.execution != 0 || isNotStarted(command.before)) {
        operation.surveyToLeaveJob(verb, command.execution == 0, then);
    } else {
        operation.survey(then);
    }
}

/// A pause can find a rank inside a call that is about to return, and another rank beyond that call. A live
/// job cannot be brought to such places, so the closed cut would be earlier. Replays can stand there.
std::vector<Target> exactTargets(std::vector<Target> to, const CutPlanner& planner, const RankTable& ranks) {
    if (planner.hasWholeRun() || ranks.restored() || !planner.decides(to)) {
        return to;
    }
    const std::vector<Target> closed = planner.closed(to);
    bool losesCalls = false;
    for (std::size_t i = 0; i < to.size(); ++i) {
        const RankProcess* live = ranks.live(RankId(int(i)));
        if (live == nullptr || live->view().place < to[i].place) {
            return to;
        }
        losesCalls = losesCalls || closed[i].place.event != to[i].place.event;
    }
    if (!losesCalls) {
        return to;
    }
    for (Target& target : to) {
        target.alone = true;
        if (target.place.inside && target.mark.kind == Mark::Kind::Event) {
            target.mark.kind = Mark::Kind::Inside;
        }
    }
    return to;
}

} // namespace

UndoCommands::UndoCommands(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                           const VerbRules& rules, RewindOperation& operation, TravelCommands& travel)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices), m_breakpoints(stops.breakpoints),
      m_history(record.history), m_executions(record.executions), m_planner(stops.planner),
      m_tracker(stops.tracker), m_rules(rules), m_operation(operation), m_switcher(jobs.switcher),
      m_travel(travel) {}

void UndoCommands::undo() {
    if (const QString why = m_rules.whyNot(Verb::Undo); !why.isEmpty()) {
        m_notices.refuse(why);
        return;
    }
    surveyFor(m_operation, Verb::Undo, m_history.done().back(), [this] {
        if (m_history.done().back().execution != 0) {
            undoChoice();
            return;
        }
        if (m_travel.refusesPlaces(m_history.done().back().before)) {
            return;
        }
        returnTo(Verb::Undo, m_history.undo(m_tracker.describe(Verb::Undo)));
    });
}

void UndoCommands::redo() {
    if (const QString why = m_rules.whyNot(Verb::Redo); !why.isEmpty()) {
        m_notices.refuse(why);
        return;
    }
    surveyFor(m_operation, Verb::Redo, m_history.undone().back(), [this] {
        if (m_history.undone().back().execution != 0) {
            redoChoice();
            return;
        }
        if (m_travel.refusesPlaces(m_history.undone().back().before)) {
            return;
        }
        Command present = m_tracker.describe(Verb::Redo);
        if (!m_ranks.alive() && !m_ranks.retired() && !m_planner.hasWholeRun()) {
            present.before.assign(std::size_t(m_ranks.count()), {});
        }
        returnTo(Verb::Redo, m_history.redo(present));
    });
}

std::optional<Cut> UndoCommands::undoTarget() const {
    if (m_history.done().empty() ||
        m_history.done().back().execution != 0) { // of another execution there is nothing to draw
        return std::nullopt;
    }
    if (!m_planner.decides(m_history.done().back().before)) {
        return std::nullopt;
    }
    return placesOf(m_planner.closed(exactTargets(m_history.done().back().before, m_planner, m_ranks)));
}

void UndoCommands::showExecution(int number) {
    if (m_executions.find(number) == nullptr) {
        m_notices.refuse(number == m_executions.shown().number
                             ? QObject::tr("execution %1 is on show").arg(number)
                             : QObject::tr("there is no execution %1 any more").arg(number));
        return;
    }
    if (m_rules.busy()) {
        m_notices.refuse(m_rules.whyNot(Verb::Replay));
        return;
    }
    m_operation.confirmEndOfJob(QObject::tr("Showing another execution"), [this, number] {
        m_switcher.switchTo(number);
        emit m_events.operationFinished(
            true, QObject::tr("Execution %1 is shown; Replay run, or Go to stopline, executes it again")
                      .arg(number));
    });
}

void UndoCommands::returnTo(Verb verb, const Command& command) {
    std::vector<Target> to = command.before;
    to.resize(std::size_t(m_ranks.count()));
    to = exactTargets(std::move(to), m_planner, m_ranks);
    m_operation.start(verb, std::move(to), [this, hits = command.hits](bool) {
        if (!m_operation.refused()) {
            m_breakpoints.setHitCounts(hits);
        }
    });
}

void UndoCommands::undoChoice() {
    const Command command = m_history.done().back();
    if (m_executions.find(command.execution) == nullptr) {
        m_notices.refuse(QObject::tr("execution %1, of which this one was made, is not kept any more")
                             .arg(command.execution),
                         QObject::tr("Executions lists those that are."));
        return;
    }
    std::vector<Command> undone = m_history.undone(); // these belong to the execution that is left
    undone.push_back(command);
    undone.back().before = m_planner.present();
    undone.back().hits = m_breakpoints.hitCounts();
    undone.back().stood = m_ranks.anyoneLives();
    undone.back().execution = m_executions.shown().number;
    returnToExecution(Verb::Undo, command, std::move(undone),
                      QObject::tr("Execution %1 is shown, as it was when the message was taken"));
}

void UndoCommands::redoChoice() {
    const Command command = m_history.undone().back();
    if (m_executions.find(command.execution) == nullptr) {
        m_notices.refuse(QObject::tr("execution %1, which the choice had made, is not kept any more")
                             .arg(command.execution),
                         QObject::tr("Take the message again: that makes another one."));
        return;
    }
    std::vector<Command> undone = m_history.undone();
    undone.pop_back();
    returnToExecution(Verb::Redo, command, std::move(undone),
                      QObject::tr("Execution %1 is shown, as it was when the choice was undone"));
}

void UndoCommands::returnToExecution(Verb verb, const Command& command, std::vector<Command> undone,
                                     const QString& withoutJob) {
    const int left = m_executions.shown().number;
    std::vector<Command> done = m_executions.find(command.execution)->commands;
    m_switcher.switchTo(command.execution);
    m_history.restore(std::move(done), std::move(undone));
    emit m_events.verbsChanged();
    m_notices.say(Severity::Info, QObject::tr("Execution %1 is on show again; execution %2 is kept.")
                                      .arg(m_executions.shown().number)
                                      .arg(left));
    if (!command.stood) {
        emit m_events.operationFinished(true, withoutJob.arg(m_executions.shown().number));
        emit m_events.stopped();
        return;
    }
    returnTo(verb, command);
}

} // namespace stopline::replay
