#include "replay/debugger/session/control/past_runner.h"

#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/rewind/same_state.h"
#include "replay/debugger/session/control/restart_guard.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/run_to_line.h"
#include "replay/debugger/session/stops/stop_handler.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

PastRunner::PastRunner(Core& core, RecordSystem& record, StopSystem& stops, RewindOperation& operation,
                       const RestartGuard& guard)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_pasts(core.pasts), m_notices(core.notices),
      m_breakpoints(stops.breakpoints), m_targets(stops.targets), m_history(record.history),
      m_planner(stops.planner), m_runToLine(stops.runToLine), m_stopHandler(stops.stopHandler),
      m_operation(operation), m_guard(guard) {
    connect(&core.pasts, &PastProcesses::replayEnded, this, &PastRunner::onReplayEnded);
    stops.stopHandler.setInterceptor([this](RankProcess* rank) { return interceptStop(rank); });
}

bool PastRunner::rerunsFirst(Verb verb, const std::function<void()>& repeat) {
    if (!m_pasts.mustRerun()) {
        return false;
    }
    rerun(verb, m_planner.present(), repeat);
    return true;
}

void PastRunner::rerun(Verb verb, std::vector<Target> to, const std::function<void()>& repeat) {
    m_operation.survey([this, verb, targets = std::move(to), repeat] {
        m_operation.start(verb, targets, [repeat](bool arrived) {
            if (arrived) {
                repeat();
            }
        });
    });
}

bool PastRunner::passesUnseen(RankId rank) {
    const auto concerns = [rank](const UserBreakpoint& one) {
        return one.enabled && one.onlyRank.value_or(rank) == rank;
    };
    return m_verbs[rank] == Verb::Continue && std::ranges::none_of(m_breakpoints.list(), concerns);
}

bool PastRunner::leaveStop(RankProcess* rank, Verb verb, std::function<void()> repeat) {
    m_verbs[rank->rank()] = verb;
    m_repeat = std::move(repeat);
    const RankProcess* live = m_ranks.live(rank->rank());
    if (rank->view().build != 0 && stoppedByFailure(rank->view())) {
        rank->showRunning();
        m_pasts.endLater(rank, trace::PastEnd::Failed, tr("cannot go on after its failure"));
        return false;
    }
    if (rank->view().past && rank->lacksGdb() && live != nullptr && live->tracer() != nullptr &&
        passesUnseen(rank->rank())) {
        rank->showRunning(); // the replay is not worth the start of a gdb
        m_pasts.endLater(rank, trace::PastEnd::Present, {});
        return false;
    }
    if (const RankArrival* present = m_pasts.present(rank->rank());
        rank->view().past && present != nullptr && present->target.mark.endsInKnownWorker() &&
        !passesUnseen(rank->rank())) {
        rank->link()->requestRewind(agent::commands::AwaitWorkers());
    }
    const auto index = std::size_t(rank->rank().value());
    rank->markStop(index < m_targets.all().size() ? m_targets.all()[index] : Target());
    return true;
}

void PastRunner::onReplayEnded(RankId rank, trace::PastEnd how, const QString& why) {
    RankProcess* past = m_pasts.process(rank);
    if (m_rewind.moving() || past == nullptr) {
        return;
    }
    const RankProcess* live = m_ranks.live(rank);
    const bool unseen = !past->stopped() && passesUnseen(rank);
    if (past->view().build != 0) { // no command in a debug build runs the live process
        m_notices.say(Severity::Warning,
                      (how == trace::PastEnd::Present
                           ? tr("The debug build has reached the end of the data log, where %1.")
                           : tr("The replay of the debug build has ended, because %1."))
                          .arg(why),
                      tr("The rank is back in the job's program, in the present. Undo returns."));
        showPresent(rank);
    } else if (how != trace::PastEnd::Present && !unseen) {
        if (how != trace::PastEnd::Gap || !crossAssignment(past)) {
            fail(past, why);
        }
    } else if (live == nullptr || !live->stopped() || stoppedByFailure(live->view())) {
        showPresent(rank);
    } else {
        catchUp(past);
    }
}

bool PastRunner::crossAssignment(RankProcess* past) {
    const RankId rank = past->rank();
    if (m_ranks.live(rank) == nullptr) {
        return false;
    }
    const auto& all = m_ranks.live(rank)->link()->rewindState().checkpoints;
    const auto next = std::ranges::find(all, trace::assignmentStop(past->link()->status().replay.calls + 1),
                                        &trace::CheckpointInfo::stop);
    if (next == all.end()) {
        return false;
    }
    const Target target{{EventIndex(next->event), false}, {}, StopWhy::Paused, next->stop};
    const bool goesOn = !past->stopped() && !past->pausing();
    RankProcess* successor = m_pasts.start(rank, target, RankArrival(*m_pasts.present(rank)));
    successor->inheritStep(*past);
    m_crossing[rank] = successor;
    m_verbs[rank] = goesOn ? m_verbs[rank] : Verb::Pause;
    return true;
}

void PastRunner::catchUp(RankProcess* past) {
    RankProcess* live = m_ranks.live(past->rank());
    live->markStop(m_pasts.present(past->rank())->target);
    if (live->link()->status().replay.inCall || live->link()->rewindState().limit != trace::DataLimit::None ||
        past->link()->status().replay.ended != trace::PastEnd::Present) {
        takeOver(past);
        return;
    }
    const auto onStop = [this, past, live] {
        if (m_rewind.moving() || m_pasts.process(past->rank()) != past) {
            return;
        }
        m_pasts.setPresent(past->rank(), unrememberedStop(*live));
        if (live->stopped() && live->view().why == StopWhy::Stopline) {
            takeOver(past);
        } else {
            showPresent(past->rank());
        }
    };
    // Queued, so that the router does not take the same signal for one of the current process.
    connect(live, &RankProcess::stoppedNow, past, onStop, Qt::QueuedConnection);
    connect(live, &RankProcess::ended_, past, onStop, Qt::QueuedConnection);
    connect(live, &RankProcess::arrived, past, [live] { live->release(); });
    const auto holdAt = [live](quint64 call) {
        live->link()->requestRewind(agent::commands::HoldAtCall{call});
    };
    connect(past, &QObject::destroyed, live, [holdAt] { holdAt(0); });
    holdAt(live->link()->status().replay.calls + 1);
    live->letGo();
}

void PastRunner::takeOver(RankProcess* past) {
    const RankId rank = past->rank();
    RankProcess* live = m_ranks.live(rank);
    if (past->stopped() || past->pausing()) {
        live->setWhy(StopWhy::Paused);
        m_pasts.setPresent(rank, unrememberedStop(*live));
        showPresent(rank);
        return;
    }
    live->showRunning();
    m_ranks.returnToLive(rank);
    carryOn(live, *past);
}

void PastRunner::carryOn(RankProcess* process, const RankProcess& before) {
    // A resume waits for insertions, so the breakpoints are in before the process runs.
    m_breakpoints.applyTo(process, [] {});
    if (const Verb verb = m_verbs[process->rank()]; verb == Verb::Continue) {
        process->letGo();
    } else if (verb == Verb::RunTo) {
        m_runToLine.takeOver(process);
    } else {
        process->finishStepOf(before, verb);
    }
}

void PastRunner::showPresent(RankId rank) {
    const RankArrival present = *m_pasts.present(rank);
    m_runToLine.leave(m_pasts.process(rank));
    m_ranks.returnToLive(rank);
    RankProcess* live = m_ranks.live(rank);
    if (live != nullptr && live->ended()) {
        m_stopHandler.onEnded(live);
    } else if (live != nullptr) {
        m_breakpoints.applyTo(live, [] {});
        if (live->stopped()) {
            m_stopHandler.showAgain(live, present);
        }
    }
}

bool PastRunner::interceptStop(RankProcess* rank) {
    RankProcess* live = m_ranks.live(rank->rank());
    if (!rank->view().past || live == nullptr || rank->view().build != 0) {
        return false;
    }
    if (std::exchange(m_crossing[rank->rank()], nullptr) == rank) {
        rank->gdb()->loadUserLibraries([](const Status&) {});
        if (m_verbs[rank->rank()] == Verb::Pause) {
            m_breakpoints.applyTo(rank, [] {});
            return false;
        }
        rank->markStop({});
        rank->showRunning();
        carryOn(rank, *rank);
        return true;
    }
    if (!live->stopped() && !live->ended()) { // the user's Pause came while the live process was catching up
        rank->showRunning();
        live->pause();
        return true;
    }
    const Mark& here = m_targets.all()[std::size_t(rank->rank().value())].mark;
    const Mark& present = m_pasts.present(rank->rank())->target.mark;
    const bool sameCode =
        rank->link()->status().replay.calls == live->link()->status().replay.calls && live->stopped();
    const bool sameVisit = here.kind == Mark::Kind::Code && present.kind == Mark::Kind::Code &&
                           here.stops.back().isSameVisit(present.stops.back());
    const bool signalled = rank->view().why == StopWhy::Signal;
    if (sameCode && (signalled ? live->view().detail == rank->view().detail : sameVisit)) {
        showPresent(rank->rank());
        return true;
    }
    if (sameCode && !signalled && present.endsInKnownWorker() && here.stops.size() > 0 &&
        here.stops.back().pc == present.stops.back().pc) {
        showUnlessPresent(rank);
        return true;
    }
    if (signalled) {
        rank->showRunning();
        m_pasts.endLater(rank, trace::PastEnd::Failed,
                         tr("got %1 in the replay").arg(rank->lastStop().signalName));
    }
    return signalled;
}

/// Beside the calls of another thread, a worker's visits have other ordinals in each process.
void PastRunner::showUnlessPresent(RankProcess* past) {
    const RankId rank = past->rank();
    const seek::StopList here = m_targets.all()[std::size_t(rank.value())].mark.stops;
    const seek::StopList present = m_pasts.present(rank)->target.mark.stops;
    m_stopHandler.showLaterUnless(past, [this, rank, here, present] {
        const bool isPresent = isSameState(here.back().state, present.back().state);
        if (isPresent) {
            showPresent(rank);
        }
        return isPresent;
    });
}

void PastRunner::fail(RankProcess* past, const QString& why) {
    if (m_rewind.state() == RewindControl::State::Surveying) {
        return; // the rewind that follows replaces this process
    }
    if (past->stopped() || m_notices.canAsk() || m_pasts.settings().mode != RewindMode::Auto ||
        m_history.done().empty() || !m_repeat || !m_guard.expectedDeparture().isEmpty()) {
        m_notices.say(Severity::Warning, tr("The replay has ended, because %1.").arg(why),
                      tr("Rank %1 is back in the present.").arg(rankText(past->rank())));
        showPresent(past->rank());
        return;
    }
    m_pasts.distrust(why, true);
    const Command command = m_history.undo(Command(m_history.done().back()));
    m_breakpoints.setHitCounts(command.hits);
    rerun(command.shown.verb, command.before, m_repeat);
}

} // namespace stopline::replay
