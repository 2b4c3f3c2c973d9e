#include "replay/debugger/session/control/rewind_operation.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/control/history_past.h"
#include "replay/debugger/session/control/restart_guard.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/jobs/job_control.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/debugger/session/record/launch_files.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/stops/arrival_handler.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

RewindOperation::RewindOperation(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                                 RestartGuard& guard)
    : m_events(core.events), m_rewind(core.rewind), m_notices(core.notices),
      m_launchFiles(record.launchFiles), m_targets(stops.targets), m_history(record.history),
      m_order(record.order), m_departures(record.departures), m_planner(stops.planner),
      m_tracker(stops.tracker), m_jobControl(jobs.jobControl), m_arrivals(stops.arrivals), m_guard(guard),
      m_recording(record.recording), m_loader(record.loader) {
    connect(&m_rewind, &RewindControl::started, this, [this] {
        emit m_events.operationChanged();
        emit m_events.verbsChanged();
    });
    connect(&m_rewind, &RewindControl::progressed, &m_events, &SessionEvents::operationChanged);
    connect(&m_rewind, &RewindControl::silent, this, [this](RankId rank) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("Rank %1 is not there yet: its agent or its gdb does not answer.")
                          .arg(rankText(rank)),
                      QStringLiteral("Wait, or Cancel and go again, or Kill."));
    });
    connect(&m_rewind, &RewindControl::finished, this, &RewindOperation::onMoved);
}

void RewindOperation::survey(std::function<void()> then, StartCause cause) {
    // Checkpoints still run the old program. If they cannot serve the move, it is refused later.
    if (!m_jobControl.restoresRanks(cause) && !m_guard.hasCheckpoints() && m_launchFiles.refusesProgram()) {
        return;
    }
    m_doneBefore = m_history.done();
    m_undoneBefore = m_history.undone();
    m_jobControl.confirmReplay(cause, [this, surveyed = m_rewind.survey(std::move(then))](bool confirmed) {
        if (confirmed) {
            m_targets.refresh(surveyed);
        } else {
            cancelSurvey(tr("cancelled; the ranks stay where they are"));
        }
    });
    emit m_events.verbsChanged();
}

void RewindOperation::surveyAndLoad(Verb verb, const std::function<bool()>& isDecided,
                                    const std::function<void()>& then) {
    survey([this, verb, isDecided, then] {
        if (isDecided()) {
            then();
        } else {
            loadAsStep(verb, loadUntil(isDecided), then, nullptr);
        }
    });
}

void RewindOperation::surveyAndLoadAll(Verb verb, const std::function<void()>& then, StartCause cause) {
    const auto load = [this, verb, then] {
        if (m_recording.timeline().isPartial() || m_loader.isBusy()) {
            loadAsStep(verb, m_loader.loadAll(), then, nullptr);
        } else {
            then();
        }
    };
    survey(load, cause);
}

Task<> RewindOperation::loadUntil(std::function<bool()> isDecided) {
    while (m_recording.timeline().isPartial() && !isDecided()) {
        co_await m_loader.loadEarlier();
    }
    co_return Unit{};
}

void RewindOperation::loadAsStep(Verb verb, Task<> load, std::function<void()> then,
                                 std::function<void(bool)> failed) {
    runSteps(verb, std::move(load),
             [this, next = std::move(then), failure = std::move(failed)](const Status& loaded) {
                 if (loaded) {
                     next();
                     return;
                 }
                 m_loader.cancel();
                 failBeforeMove(loaded.error(), failure);
             });
    setStepProgress(tr("loading earlier events"));
}

void RewindOperation::confirmEndOfJob(const QString& command, const std::function<void()>& then) {
    m_guard.askForCommand(command, [this, confirmed = m_rewind.survey(then)](bool yes) {
        yes ? confirmed() : cancelSurvey(tr("cancelled; the ranks stay where they are"));
    });
}

void RewindOperation::surveyToEndJob(const QString& command, const std::function<void()>& then,
                                     StartCause cause) {
    confirmEndOfJob(command, [this, then, cause] {
        if (!m_launchFiles.refusesProgram()) {
            surveyAndLoadAll(Verb::Replay, then, cause);
        }
    });
}

void RewindOperation::surveyToLeaveJob(Verb verb, bool beforeLaunch, const std::function<void()>& then) {
    const QString move =
        (beforeLaunch ? tr("%1 leads to the time before the launch") : tr("%1 leads to another execution"))
            .arg(verbName(verb));
    if (keepsJob(move)) {
        return;
    }
    if (!beforeLaunch) {
        surveyToEndJob(move + tr(", and"), then);
        return;
    }
    const auto confirmed = m_rewind.survey([this, then] {
        if (!m_launchFiles.refusesProgram()) {
            survey(then);
        }
    });
    m_guard.askForUnlaunch(move + tr(", and"), [this, confirmed](bool yes) {
        yes ? confirmed() : cancelSurvey(tr("cancelled; the ranks stay where they are"));
    });
}

bool RewindOperation::keepsJob(const QString& move) {
    if (!m_guard.forbidden()) {
        return false;
    }
    m_notices.refuse(tr("%1, and --rewind checkpoint lets no move end the live job").arg(move),
                     tr("Kill the job first if it is to end."));
    return true;
}

void RewindOperation::cancelSurvey(const QString& why) {
    if (hasSteps()) {
        m_stepsAreCancelled = true;
        if (!m_afterMoveOfStep) {
            endSteps(Error{ErrorCode::Cancelled, why});
        }
        return;
    }
    if (!m_rewind.cancelSurvey()) {
        return;
    }
    emit m_events.verbsChanged();
    emit m_events.operationFinished(false, why);
}

HistoryPast* RewindOperation::history() const {
    return m_past != nullptr && m_past->isOpen() ? m_past : nullptr;
}

void RewindOperation::runSteps(Verb verb, Task<> steps, std::function<void(const Status&)> then) {
    STOPLINE_ASSERT(!hasSteps(), "one series of steps is under way at a time");
    m_verb = verb;
    m_afterSteps = std::move(then);
    m_stepsHaveMoved = false;
    m_stepsAreCancelled = false;
    m_hold = m_rewind.survey([] {});
    m_steps.start(std::move(steps), [this](const Status& status) { endSteps(status); });
    if (hasSteps()) {
        emit m_events.verbsChanged();
    }
}

void RewindOperation::endSteps(const Status& status) {
    const auto then = std::exchange(m_afterSteps, nullptr);
    abandonSteps();
    then(status);
}

void RewindOperation::abandonSteps() {
    m_afterSteps = nullptr;
    m_steps.cancel();
    m_afterMoveOfStep = nullptr;
    m_stepText.clear();
    if (std::exchange(m_hold, nullptr)) {
        m_rewind.cancelSurvey();
    }
}

Future<Status> RewindOperation::moveAsStep(Rewinder* rewinder, std::vector<Target> to) {
    STOPLINE_ASSERT(hasSteps(), "such a move belongs to a series of steps");
    Future<Status> arrived;
    m_afterMoveOfStep = arrived.handler();
    m_stepsHaveMoved = true;
    m_rewind.cancelSurvey();
    m_note.clear();
    m_guard.endMove();
    to = m_planner.closed(std::move(to));
    if (rewinder != nullptr) {
        m_goal = to;
        m_rewind.startWith(*rewinder, m_planner.request(std::move(to)));
    } else {
        moveTo(std::move(to));
    }
    return arrived;
}

void RewindOperation::setStepProgress(const QString& text) {
    if (hasSteps()) {
        m_stepText = text;
        emit m_events.operationChanged();
    }
}

void RewindOperation::start(Verb verb, std::vector<Target> to, std::function<void(bool)> done) {
    if (!m_planner.decides(to)) {
        m_history.close();
        const auto move = [this, verb, to, done] {
            if (const QString why = m_planner.whyNot(to); !why.isEmpty()) {
                failBeforeMove(failure(why), done);
            } else {
                startAtOnce(verb, to, done);
            }
        };
        loadAsStep(verb, loadUntil([this, to] { return m_planner.decides(to); }), move, done);
        return;
    }
    if (history() == nullptr) {
        startAtOnce(verb, std::move(to), std::move(done));
        return;
    }
    m_history.close();
    const auto targets = std::make_shared<std::vector<Target>>(std::move(to));
    runSteps(verb, m_past->prepareMove(targets),
             [this, verb, targets, then = std::move(done)](const Status& ready) {
                 if (ready) {
                     const bool hasMoved = m_stepsHaveMoved;
                     startAtOnce(verb, *targets, [this, hasMoved, then](bool arrived) {
                         m_refused = m_refused && !hasMoved;
                         if (then) {
                             then(arrived);
                         }
                     });
                 } else {
                     failBeforeMove(ready.error(), then);
                 }
             });
}

void RewindOperation::failBeforeMove(const Error& error, const std::function<void(bool)>& done) {
    m_refused = !m_stepsHaveMoved && !m_past->hasDetours();
    m_past->giveUpDetours();
    if (done) {
        done(false);
    }
    if (m_refused) {
        m_history.restore(m_doneBefore, m_undoneBefore);
    }
    emit m_events.operationChanged();
    emit m_events.verbsChanged();
    emit m_events.historyChanged();
    if (error.code != ErrorCode::Cancelled) {
        m_notices.say(Severity::Warning, QStringLiteral("%1: %2").arg(verbName(m_verb), error.text));
    }
    emit m_events.operationFinished(false, error.text);
    emit m_events.stopped();
}

void RewindOperation::startAtOnce(Verb verb, std::vector<Target> to, std::function<void(bool)> done) {
    m_verb = verb;
    m_done = std::move(done);
    m_note.clear();
    m_refused = false;
    m_guard.endMove();
    m_history.close();
    to = m_planner.closed(std::move(to));
    if (isNotStarted(to) && m_guard.forbidden()) {
        m_done = nullptr;
        m_history.restore(m_doneBefore, m_undoneBefore);
        keepsJob(tr("%1 leads to the time before the launch").arg(verbName(verb)));
        return;
    }
    moveTo(std::move(to));
}

void RewindOperation::startWith(Rewinder& rewinder, Verb verb, std::vector<Target> to,
                                std::function<void(bool)> done) {
    m_verb = verb;
    m_done = std::move(done);
    m_note.clear();
    m_refused = false;
    m_guard.endMove();
    m_goal = m_planner.closed(std::move(to));
    m_rewind.startWith(rewinder, m_planner.request(m_goal));
}

void RewindOperation::cancel() {
    emit cancelling();
    if (m_rewind.state() == RewindControl::State::Arriving) {
        m_loader.cancel();
    }
    if (m_order.preparing()) {
        cancelBeforeLaunch();
        return;
    }
    cancelSurvey(tr("cancelled; the ranks stay where they are"));
    m_rewind.cancel({.cause = tr("cancelled"), .consequence = tr("the ranks stay where they are")});
}

void RewindOperation::abandon() {
    abandonSteps();
    m_rewind.reset();
    m_done = nullptr;
    emit m_events.operationChanged();
}

void RewindOperation::setSearchProgress(const QString& text) {
    m_search = text;
    emit m_events.operationChanged();
}

void RewindOperation::setSeriesProgress(const QString& text) {
    if (std::exchange(m_series, text) != text) {
        emit m_events.operationChanged();
    }
}

QString RewindOperation::progress() const {
    if (m_rewind.state() == RewindControl::State::Surveying && !m_stepText.isEmpty()) {
        return tr("%1: %2").arg(verbName(m_verb), m_stepText);
    }
    if (m_rewind.state() == RewindControl::State::Surveying && !m_search.isEmpty()) {
        return m_search;
    }
    if (m_rewind.state() == RewindControl::State::Arriving) {
        return tr("%1: looking around").arg(verbName(m_verb));
    }
    if (const QString text = m_order.progress(); !text.isEmpty()) {
        return tr("%1: %2").arg(verbName(m_rewind.moving() ? m_verb : Verb::Replay), text);
    }
    if (!m_rewind.moving()) {
        return m_series;
    }
    return tr("%1: %2").arg(verbName(m_verb), m_rewind.active()->progress());
}

void RewindOperation::moveTo(std::vector<Target> to) {
    emit aboutToMove();
    if (isNotStarted(to)) {
        notStarted();
        if (m_done) {
            std::exchange(m_done, nullptr)(true);
        }
        emit m_events.operationFinished(true, QStringLiteral("not started"));
        emit m_events.stopped();
        return;
    }
    m_goal = to;
    RewindRequest request = m_planner.request(std::move(to));
    request.restartReason = m_guard.agreedReason();
    m_rewind.start(request);
}

void RewindOperation::onMoved(const RewindOutcome& outcome) {
    const bool departed = m_departures.departure().has_value();
    if (outcome.retry && !departed) {
        m_note = outcome.text;
        moveTo(*outcome.retry);
        return;
    }
    QString text = outcome.text;
    if (!m_note.isEmpty()) {
        text = text.isEmpty() ? m_note : m_note + QStringLiteral("; ") + text;
    }
    if (!outcome.warning.isEmpty()) {
        m_notices.say(Severity::Warning, outcome.warning);
    }
    m_refused = outcome.refused;
    m_arrivals.settle(
        outcome.arrivals, departed,
        [this, ok = outcome.ok && !departed, text, verb = m_verb, reason = outcome.restartReason] {
            const bool offers = !reason.isEmpty() && m_guard.negotiable() && !m_launchFiles.refusesProgram();
            if (m_afterMoveOfStep) {
                endMoveOfStep(ok, text);
            } else if (offers) {
                offerRestart(reason);
            } else if (ok && m_review && m_rewind.state() == RewindControl::State::Arriving) {
                m_review([this, text, verb] {
                    if (m_rewind.state() == RewindControl::State::Arriving) {
                        finish(true, text, verb);
                    }
                });
            } else {
                finish(ok, text, verb);
            }
        });
}

void RewindOperation::endMoveOfStep(bool ok, const QString& text) {
    m_rewind.reset();
    m_hold = m_rewind.survey([] {});
    Status status = ok ? Status(Unit{}) : Status(failure(text));
    if (m_stepsAreCancelled) {
        status = Error{ErrorCode::Cancelled, tr("cancelled")};
    }
    std::exchange(m_afterMoveOfStep, nullptr)(status);
}

/// The state stays Arriving meanwhile, which keeps other commands out.
void RewindOperation::offerRestart(const QString& reason) {
    if (m_recording.timeline().isPartial()) {
        m_loader.loadAll([this, reason](bool isLoaded) {
            if (m_rewind.state() != RewindControl::State::Arriving) {
                return;
            }
            if (isLoaded && m_guard.allows()) {
                moveTo(m_goal);
            } else if (isLoaded && m_guard.negotiable()) {
                offerRestart(reason);
            } else {
                finish(false, reason, m_verb);
            }
        });
        return;
    }
    m_guard.askForMove(reason, m_goal, [this, reason](bool yes) {
        if (m_rewind.state() == RewindControl::State::Arriving) {
            m_refused = m_refused && !yes;
            yes ? moveTo(m_goal) : finish(false, reason, m_verb);
        }
    });
}

void RewindOperation::finish(bool ok, const QString& text, Verb verb) {
    m_rewind.reset();
    if (m_done) {
        std::exchange(m_done, nullptr)(ok);
    }
    if (m_refused) {
        m_history.restore(m_doneBefore, m_undoneBefore);
    }
    m_tracker.listStop();
    emit m_events.operationChanged();
    emit m_events.verbsChanged();
    emit m_events.historyChanged();
    if (ok) {
        m_departures.sayCompared();
    }
    if (!ok && !m_departures.departure()) {
        const QString departure = m_guard.forbidden() ? QString() : m_guard.expectedDeparture();
        const QString kept = departure.isEmpty()
                                 ? tr("The job has not been re-executed.")
                                 : tr("The job has not been re-executed. A re-execution is expected to "
                                      "depart, because %1. Choose "
                                      "a place at a checkpoint, or kill the job first to try it.")
                                       .arg(departure);
        m_notices.say(Severity::Warning,
                      QStringLiteral("%1: not every rank is at its place: %2").arg(verbName(verb), text),
                      m_refused ? kept : QString());
    }
    emit m_events.operationFinished(ok, text);
    emit m_events.stopped();
}

void RewindOperation::cancelBeforeLaunch() {
    m_order.cancel();
    notStarted();
    if (m_done) {
        std::exchange(m_done, nullptr)(false);
    }
    m_history.close();
    emit m_events.operationChanged();
    emit m_events.verbsChanged();
    emit m_events.historyChanged();
    emit m_events.operationFinished(false, QStringLiteral("cancelled; the job has not been started"));
    emit m_events.stopped();
}

void RewindOperation::notStarted() {
    m_rewind.reset();
    m_targets.clear();
    m_jobControl.clear();
}

} // namespace stopline::replay
