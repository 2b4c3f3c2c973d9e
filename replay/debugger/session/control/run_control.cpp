#include "replay/debugger/session/control/run_control.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/gdb/gdb_session.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/control/history_past.h"
#include "replay/debugger/session/control/past_runner.h"
#include "replay/debugger/session/control/pending_pauses.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/rank_starter.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/run_to_line.h"
#include "replay/debugger/session/stops/stop_handler.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/signals.h"

#include <QPointer>
#include <QVector>

#include <map>
#include <utility>
#include <vector>

namespace stopline::replay {

namespace {

bool hasCrashed(const RankView& view) {
    return view.why == StopWhy::Signal && isOwnFault(signalOfName(view.signalName));
}

} // namespace

RunControl::RunControl(Core& core, StopSystem& stops, const VerbRules& rules, RewindOperation& operation,
                       PastRunner& past)
    : m_events(core.events), m_ranks(core.ranks), m_rewind(core.rewind), m_notices(core.notices),
      m_focus(core.focus), m_targets(stops.targets), m_tracker(stops.tracker), m_runToLine(stops.runToLine),
      m_starter(stops.starter), m_rules(rules), m_operation(operation), m_past(past),
      m_inspector(stops.inspector) {
    m_tracker.setSequel([this] { return continuesInHistory(); });
    connect(&stops.stopHandler, &StopHandler::stopping, this, [this](const RankProcess* rank) {
        if (stoppedByFailure(rank->view())) {
            m_resuming.finish(); // The failure may pause all other ranks.
        }
    });
}

bool RunControl::entersNextSpan(Verb verb, const std::function<void()>& then) {
    HistoryPast* history = m_operation.history();
    if (history == nullptr) {
        return false;
    }
    std::vector<PastNeed> needs;
    for (const RankProcess* rank : m_focus.processes()) {
        if (const std::optional<PastNeed> need = history->needToRunOn(rank->rank())) {
            needs.push_back(*need);
        }
    }
    if (needs.empty()) {
        return false;
    }
    m_operation.runSteps(verb, history->serve(needs), [this, history, then](const Status& served) {
        history->giveUpDetours();
        if (served) {
            then();
        } else {
            m_isSameCommand = false;
            m_notices.say(Severity::Warning,
                          tr("The ranks stay at the end of the replayed time: %1.").arg(served.error().text));
            m_tracker.noteStop();
        }
        emit m_events.operationChanged();
        emit m_events.verbsChanged();
    });
    return true;
}

bool RunControl::continuesInHistory() {
    const HistoryPast* history = m_operation.history();
    if (!std::exchange(m_isContinuing, false) || history == nullptr || m_rules.busy()) {
        return false;
    }
    const auto isAtEnd = [history](const RankProcess* rank) {
        return history->needToRunOn(rank->rank()).has_value();
    };
    m_isSameCommand = std::ranges::all_of(m_focus.processes(), isAtEnd);
    return m_isSameCommand && entersNextSpan(Verb::Continue, [this] { continueRun(); });
}

void RunControl::continueRun() {
    resumeCommand(Verb::Continue, [](RankProcess* rank) { rank->letGo(); });
}

void RunControl::pause() {
    m_resuming.finish();
    emit pausing();
    m_isContinuing = false;
    m_operation.cancelSurvey(tr("cancelled; the ranks stay where they are"));
    if (m_rewind.moving()) {
        m_operation.cancel();
        return;
    }
    for (RankProcess* rank : m_focus.processes()) {
        rank->pause();
    }
    m_starter.setPauseNewRanks(m_ranks.alive() && !m_ranks.complete() && m_focus.get().all());
}

void RunControl::stepOver() {
    resumeCommand(Verb::StepOver, [caller = m_inspector.selectedFrame(m_focus.shown())](RankProcess* rank) {
        if (rank->stopped()) {
            rank->statements().stepIn(caller);
            rank->step(Verb::StepOver);
        }
    });
}

void RunControl::stepInto() {
    resumeCommand(Verb::StepInto, [](RankProcess* rank) { rank->step(Verb::StepInto); });
}

void RunControl::stepOut() {
    resumeCommand(
        Verb::StepOut, [](RankProcess* rank) { rank->step(Verb::StepOut); },
        [this](RankProcess* rank, const auto& answer) { prepareStepOut(rank, answer); });
}

void RunControl::stepInstruction(Verb how) {
    STOPLINE_ASSERT(how == Verb::StepInto || how == Verb::StepOver, "an instruction is stepped into or over");
    resumeCommand(how, [how](RankProcess* rank) { rank->stepInstruction(how); });
}

void RunControl::runTo(const QString& file, int line) {
    const QString location = QStringLiteral("%1:%2").arg(file).arg(line);
    resumeCommand(
        Verb::RunTo, [this](RankProcess* rank) { m_runToLine.resume(rank); },
        [this, location, line, begun = std::make_shared<bool>(false)](RankProcess* rank, const auto& answer) {
            if (!std::exchange(*begun, true)) {
                m_runToLine.begin(location);
            }
            m_runToLine.prepare(rank, location, line, answer);
        });
}

void RunControl::resumeCommand(Verb verb, std::function<void(RankProcess*)> resume, const Prepare& prepare) {
    m_resuming.finish();
    if (const QString why = m_rules.whyNot(verb); !why.isEmpty()) {
        m_notices.say(Severity::Warning, why, {});
        return;
    }
    const std::function<void()> repeat = [this, verb, resume, prepare] {
        resumeCommand(verb, resume, prepare);
    };
    if (m_past.rerunsFirst(verb, repeat) || entersNextSpan(verb, repeat)) {
        return;
    }
    m_starter.onResume();
    // Until its ranks have been let go they look as if they had come to their next stop already.
    auto under = m_tracker.suspend();
    const auto resumeAll = [this, verb, resume = std::move(resume), prepare, under, repeat] {
        if (!m_rules.whyNot(verb).isEmpty()) {
            *under = false;
            return; // the job has ended meanwhile
        }
        auto ready = std::make_shared<std::vector<QPointer<RankProcess>>>();
        auto refused = std::make_shared<std::map<Refusal, QVector<RankId>>>();
        // All of them together: what one does on its way may be what another waits for.
        const Countdown all([this, verb, resume, under, ready, refused, repeat] {
            *under = false;
            for (const auto& [why, whom] : *refused) {
                m_notices.say(Severity::Warning,
                              (whom.size() == 1 ? why.first : why.second).arg(rankListText(whom)));
            }
            if (ready->empty()) {
                emit m_events.stopped(); // they stand where they stood
                return;
            }
            if (!std::exchange(m_isSameCommand, false)) {
                m_tracker.begin(verb);
            }
            m_isContinuing = verb == Verb::Continue;
            m_starter.setPauseNewRanks(false);
            resumeInTurns({ready->begin(), ready->end()}, verb, resume, repeat);
        });
        for (RankProcess* rank : m_focus.processes()) {
            if (!rank->stopped()) {
                continue;
            }
            if (m_ranks.restored() && hasCrashed(rank->view())) {
                const Refusal why{tr("The run of %1 has ended with this signal, so it cannot go on."),
                                  tr("The runs of %1 have ended with their signals, so they cannot go on.")};
                (*refused)[why].push_back(rank->rank());
                continue;
            }
            if (!prepare) {
                ready->push_back(rank);
                continue;
            }
            all.begin();
            prepare(rank, [guarded = QPointer<RankProcess>(rank), id = rank->rank(), ready, refused,
                           all](const Refusal& why) {
                if (why.first.isEmpty()) {
                    ready->push_back(guarded);
                } else {
                    (*refused)[why].push_back(id);
                }
                all();
            });
        }
        all();
    };
    afterPendingPauses(m_focus.processes(), this, [this, resumeAll] { m_targets.refresh(resumeAll); });
}

void RunControl::resumeInTurns(const std::vector<RankProcess*>& ranks, Verb verb,
                               const std::function<void(RankProcess*)>& resume,
                               const std::function<void()>& repeat) {
    // The first ranks may stop again while the last ones look as if they had done so too.
    const auto suspension = std::make_shared<std::shared_ptr<bool>>();
    const auto leave = [this, verb, resume, repeat, suspension](RankProcess& rank) {
        const bool isOvertaken =
            *suspension && (m_rules.busy() || rank.leaving() || m_ranks.current(rank.rank()) != &rank);
        if (!isOvertaken && rank.stopped() && m_past.leaveStop(&rank, verb, repeat)) {
            resume(&rank);
        }
    };
    const auto isDone = std::make_shared<bool>(false);
    m_resuming = visitInTurns(ranks, this, leave, [this, suspension, isDone] {
        *isDone = true;
        if (std::exchange(*suspension, nullptr) != nullptr && !m_rules.busy()) {
            m_tracker.noteStop();
        }
    });
    if (!*isDone) {
        *suspension = m_tracker.suspend();
    }
}

void RunControl::prepareStepOut(RankProcess* rank, std::function<void(const Refusal&)> answer) {
    readSourceStack(rank, rank->thread(), 256,
                    [answer = std::move(answer)](Result<QVector<mi::Frame>> frames) {
                        const mi::Frame* user = frames ? innermostUserFrame(frames.value()) : nullptr;
                        const bool last = user != nullptr && user == &frames.value().constLast();
                        answer(last ? VerbRules::outermost(user->function) : Refusal());
                    });
}

} // namespace stopline::replay
