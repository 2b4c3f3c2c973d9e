#include "replay/debugger/session/search/operation/search_operation.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/job/launch/seeker_presence.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/control/control_system.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/travel_commands.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/search/operation/history_queries.h"
#include "replay/debugger/session/search/operation/waiting_queries.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/protocol/search_requests.h"

#include <QTimer>

namespace stopline::replay {

namespace {

/// Such a query is worth restoring its rank. Others are put to all ranks.
bool followsValue(const seek::Query& query) {
    return query.is<seek::OriginRequest, seek::OutputRequest>();
}

seek::Answer answerWithoutProcess(const RankTable& ranks, const SavedRankApi& saved, RankId rank) {
    seek::Answer answer;
    answer.dropped = seek::Answer::Dropped::NoProcess;
    if (saved.canRestore(rank)) {
        answer.error = "is saved, but not restored; select it to search it";
    } else if (ranks.restored()) {
        answer.error = "is not restored; a search needs a recording with its images (record with --save), "
                       "opened without --rank";
    } else {
        answer.error = SearchOperation::kNoProcess;
    }
    return answer;
}

} // namespace

SearchOperation::SearchOperation(Core& core, RecordSystem& record, StopSystem& stops, ControlSystem& control)
    : m_events(core.events), m_ranks(core.ranks), m_rewind(core.rewind), m_pasts(core.pasts),
      m_scope(core.job), m_targets(stops.targets), m_focus(core.focus), m_recording(record.recording),
      m_follower(record.follower), m_planner(stops.planner), m_tracker(stops.tracker), m_rules(control.rules),
      m_operation(control.operation), m_travel(control.travel), m_savedRanks(control.savedRanks),
      m_waiting(
          new WaitingQueries(*this, m_ranks, std::bind_front(&SearchOperation::restoreAndSearch, this))) {
    connect(&core.events, &SessionEvents::operationFinished, this, &SearchOperation::onOperationFinished);
    connect(&control.operation, &RewindOperation::cancelling, this, [this] {
        m_cancelled = true;
        emit cancelling();
    });
    connect(&core.events, &SessionEvents::jobEnded, this, [this] { abort(tr("the job has ended")); });
}

void SearchOperation::abort(const QString& problem) {
    if (m_stage == Stage::Searching) {
        end(problem);
    }
}

bool SearchOperation::replaysAlone() const {
    return m_ranks.alone().has_value();
}

CommandRefusal SearchOperation::refusal() const {
    const QString why = whyNoSeeker();
    return why.isEmpty() ? refusalOfLogs() : CommandRefusal{CommandRefusal::Reason::NoSeeker, why};
}

CommandRefusal SearchOperation::refusalOfLogs() const {
    using enum CommandRefusal::Reason;
    if (m_rules.blocked(Verb::Go)) {
        return m_rules.refusalOf(Verb::Go);
    }
    if (m_pasts.settings().domino) {
        return {NoMessageData, tr("searching the past needs every message, so run without --data=domino")};
    }
    if (history() != nullptr && !m_ranks.alive()) {
        return {}; // begin() restores the ranks
    }
    if (const QString why = m_pasts.whyUnusable(); !why.isEmpty()) {
        return {NoCheckpoints, tr("searching the past needs checkpoints, but %1").arg(why)};
    }
    return {};
}

Status SearchOperation::begin(Verb verb, Task<Destinations> task, std::optional<RankId> whole) {
    return beginTask(verb, std::move(task), whole, true);
}

Status SearchOperation::beginMove(Destinations targets) {
    return beginTask(Verb::Go, finishedTask(std::move(targets)), std::nullopt, false);
}

Status SearchOperation::beginTask(Verb verb, Task<Destinations> task, std::optional<RankId> whole,
                                  bool asksRanks) {
    const CommandRefusal refused = refusal();
    const bool revives = history() == nullptr && refused.reason == CommandRefusal::Reason::NoCheckpoints &&
                         !m_ranks.anyoneLives() && m_recording.hasEvents() &&
                         m_pasts.settings().mode != RewindMode::Rerun;
    if (refused && !revives) {
        return Error{ErrorCode::Unavailable, refused.text};
    }
    m_verb = verb;
    m_title = verbName(verb);
    m_inHistory = false;
    m_cancelled = false;
    m_stage = Stage::Surveying;
    m_tasks.cancel();
    cancelQueries();
    const auto work = [this, waiting = std::make_shared<Task<Destinations>>(std::move(task))] {
        m_tasks.start(std::move(*waiting), [this](const Result<Destinations>& found) {
            if (found && !found.value().empty()) {
                moveTo(found.value());
            } else {
                end(found.error().text);
            }
        });
    };
    m_operation.surveyAndLoadAll(verb, [this, revives, work, whole, asksRanks] {
        if (asksRanks && history() != nullptr && !m_ranks.alive()) {
            std::vector<PastNeed> needs;
            for (const RankId rank : history()->usualRanks()) {
                needs.push_back(history()->needAtPlace(rank, PastNeed::Extent::Past));
            }
            searchAfterSteps(history()->serve(needs), [this, work](const Status& served) {
                if (served) {
                    work();
                } else {
                    end(served.error().text);
                }
            });
        } else if (revives) {
            revive(work, whole);
        } else {
            search(work);
        }
    });
    return Unit{};
}

void SearchOperation::revive(const std::function<void()>& work, std::optional<RankId> whole) {
    const Timeline& timeline = m_recording.timeline();
    Cut before;
    Cut finalized;
    for (int number = 0; number < timeline.rankCount(); ++number) {
        const RankId rank(number);
        const auto found = timeline.callAt(rank, timeline.lastEvent(rank));
        const Call call = found ? timeline.call(*found) : Call();
        before.push_back({call.begin, false});
        if (call.end.value() != 0 &&
            timeline.details(rank, call.beginDetails).function == trace::FunctionId::Finalize) {
            finalized.push_back({call.end, false});
        }
    }
    // A rank that fails after MPI_Finalize would take the job down with it.
    const bool exits = whole && before.size() > 1 && finalized.size() == before.size() && !m_ranks.alone() &&
                       (m_ranks.live(*whole) != nullptr ? m_ranks.live(*whole)->view()
                                                        : m_ranks.lastViews().at(std::size_t(whole->value())))
                               .exitCode == 0;
    std::vector<Target> to = targetsOf(exits ? finalized : before);
    if (exits) {
        to[std::size_t(whole->value())].mark.kind = Mark::Kind::Exit;
    }
    if (m_travel.refusesPlaces(to)) {
        return;
    }
    m_tracker.begin(Verb::Go);
    moveAndSearch(to, work);
}

Task<Destinations> SearchOperation::lastLines(const QVector<RankId>& ranks) const {
    const seek::Query query = seek::LastLineRequest();
    std::vector<Task<seek::Answer>> questions;
    for (const RankId rank : ranks) {
        questions.push_back(require(rank, query));
    }
    const auto answers = co_await allOf(questions);
    Destinations found;
    for (std::size_t i = 0; i < answers.size(); ++i) {
        const seek::Answer answer = co_await answers[i];
        found[ranks[qsizetype(i)]] = targetOf(answer.resultOf<seek::LastLineRequest>(), StopWhy::Step);
    }
    co_return found;
}

std::optional<Target> SearchOperation::liveStopAt(RankId rank, const QString& file, int line) const {
    const RankProcess* live = m_ranks.live(rank);
    if (live == nullptr || !live->stopped() || live->view().location.line != line ||
        live->view().location.file != file) {
        return std::nullopt;
    }
    const RankArrival* waiting = m_pasts.present(rank);
    return waiting != nullptr ? waiting->target : m_planner.present().at(std::size_t(rank.value()));
}

Future<> SearchOperation::moveFirst(const Destinations& targets) {
    STOPLINE_ASSERT(m_stage == Stage::Searching, "only the task of an operation moves ranks");
    m_rewind.cancelSurvey();
    m_tracker.begin(m_verb);
    m_inHistory = true;
    Future<> arrived;
    moveAndSearch(presentWith(targets), arrived.handler());
    return arrived;
}

std::vector<Target> SearchOperation::presentWith(const Destinations& targets) const {
    std::vector<Target> to = m_planner.present();
    for (const auto& [rank, target] : targets) {
        (to.at(std::size_t(rank.value())) = target).alone = true;
    }
    return to;
}

void SearchOperation::moveAndSearch(const std::vector<Target>& to, const std::function<void()>& work) {
    m_stage = Stage::Reviving;
    m_operation.start(m_verb, to, [this, work](bool arrived) { searchAfterMove(arrived, work); });
}

void SearchOperation::restoreAndSearch(const QVector<RankId>& ranks, const std::function<void()>& work) {
    if (m_stage != Stage::Searching) {
        work();
        return;
    }
    if (history() != nullptr) {
        serveAndSearch(ranks, work);
        return;
    }
    m_stage = Stage::Reviving;
    const auto goOn = [this, work](bool arrived) {
        if (m_stage == Stage::Reviving) { // the search may have ended meanwhile
            searchAfterMove(arrived, work);
        }
    };
    if (!m_savedRanks.restoreFor(m_verb, ranks, goOn)) {
        m_stage = Stage::Searching;
        work();
    }
}

HistoryPast* SearchOperation::history() const {
    return m_operation.history();
}

void SearchOperation::serveAndSearch(const QVector<RankId>& ranks, const std::function<void()>& work) {
    std::vector<PastNeed> needs;
    for (const RankId rank : ranks) {
        if (const auto need = m_needs.find(rank); need != m_needs.end()) {
            needs.push_back(need->second);
        }
    }
    searchAfterSteps(history()->serve(needs), [this, ranks, work](const Status& served) {
        for (const RankId rank : served ? QVector<RankId>() : ranks) {
            m_unserved[rank] = served.error().text;
        }
        work();
        m_unserved.clear();
    });
}

Future<Status> SearchOperation::runSteps(Task<> steps) const {
    Future<Status> ended;
    // The tasks of a search get a constant operation, because they must not begin or end it.
    const_cast<SearchOperation*>(this)->searchAfterSteps(std::move(steps), ended.handler());
    return ended;
}

void SearchOperation::searchAfterSteps(Task<> steps, const std::function<void(const Status&)>& then) {
    m_stage = Stage::Searching;
    m_operation.runSteps(m_verb, std::move(steps), [this, then](const Status& status) {
        if (const std::optional<QString> problem = std::exchange(m_lateEnd, std::nullopt)) {
            end(*problem);
        } else if (!status && status.error().code == ErrorCode::Cancelled) {
            end(status.error().text);
        } else {
            search([&] { then(status); });
        }
    });
}

void SearchOperation::searchAfterMove(bool arrived, const std::function<void()>& work) {
    if (!arrived) {
        return;
    }
    QTimer::singleShot(0, this, [this, work] {
        if (m_cancelled) {
            endCancelled();
        } else if (whyNot().isEmpty()) {
            search(work);
        } else {
            end(whyNot());
        }
    });
}

void SearchOperation::search(const std::function<void()>& work) {
    m_stage = Stage::Searching;
    m_survey = m_rewind.survey([] {});
    for (RankProcess* live : m_ranks.liveProcesses()) {
        connect(&live->seeker(), &SeekClient::progressed, this, &SearchOperation::showProgress,
                Qt::UniqueConnection);
    }
    showProgress(tr("searching"));
    work();
}

void SearchOperation::showProgress(const QString& text) {
    if (m_stage == Stage::Searching) {
        m_operation.setSearchProgress(tr("%1: %2").arg(m_title, text));
    }
}

void SearchOperation::setTitle(const QString& title) {
    if (std::exchange(m_title, title) != title) {
        showProgress(tr("searching"));
    }
}

Future<Result<Mark>> SearchOperation::markOf(RankProcess* process) const {
    Future<Result<Mark>> found;
    const auto handler = found.handler();
    const auto index = std::size_t(process->rank().value());
    const RankArrival* present = process->view().past ? nullptr : m_pasts.present(process->rank());
    Mark mark;
    if (present != nullptr) {
        mark = present->target.mark;
    } else if (index < m_targets.all().size()) {
        mark = m_targets.all()[index].mark;
    }
    if (mark.job == m_scope.serial() && process->stopped()) {
        markForQuery(process, mark, handler);
    } else if (present != nullptr || !process->stopped()) {
        handler(Mark{UINT64_MAX}); // somewhere beyond its log
    } else {
        handler(Error{ErrorCode::Unavailable, rankSentence(process->rank(), "has not run yet")});
    }
    return found;
}

Task<Mark> SearchOperation::currentMark(RankId rank) const {
    RankProcess* process = m_ranks.current(rank);
    if (process == nullptr || !process->stopped()) {
        co_return Error{ErrorCode::NotStopped, rankSentence(rank, "is not stopped")};
    }
    const Result<Mark> mark = co_await markOf(process);
    co_return mark;
}

Target SearchOperation::stopOf(RankId rank) const {
    return m_targets.all().at(std::size_t(rank.value()));
}

Future<> SearchOperation::refreshTrace() const {
    Future<> refreshed;
    m_follower.refresh(refreshed.handler());
    return refreshed;
}

Target SearchOperation::targetOf(const seek::Spot& spot, StopWhy why) const {
    STOPLINE_ASSERT(spot.moment.pending().empty(), "the seeker answers with hops alone");
    if (spot.pc == 0) {
        return {{EventIndex(spot.event), false}, {}};
    }
    Mark mark{spot.moment.calls, spot.moment.hops, {}, 1, Mark::Kind::Code,
              m_scope.serial(),  spot.moment.build};
    mark.stops.emplace_back({spot.pc, mark.threadOfHops()}).ordinal = 0;
    mark.stops.back().line = spot.line; // an address of optimised code has several
    return {{EventIndex(spot.event), false}, mark, why, newStopNumber()};
}

Future<seek::Answer> SearchOperation::ask(RankId rank, const seek::Query& query) const {
    return ask(rank, query, [](const seek::Answer&) {});
}

Future<seek::Answer> SearchOperation::ask(RankId rank, const seek::Query& query,
                                          const SeekClient::Handler& partial) const {
    const bool mayExchange = history() != nullptr && m_stage == Stage::Searching &&
                             (m_ranks.live(rank) != nullptr || followsValue(query));
    return send(rank, query, partial,
                mayExchange ? std::optional(needOfQuery(*history(), rank, query)) : std::nullopt);
}

Future<seek::Answer> SearchOperation::askWithin(const PastNeed& need, const seek::Query& query) const {
    return send(
        need.rank, query, [](const seek::Answer&) {}, need);
}

Future<seek::Answer> SearchOperation::askInSpan(RankId rank, const seek::Query& query) const {
    return send(
        rank, query, [](const seek::Answer&) {}, std::nullopt);
}

Future<seek::Answer> SearchOperation::send(RankId rank, const seek::Query& query,
                                           const SeekClient::Handler& partial,
                                           const std::optional<PastNeed>& need) const {
    Future<seek::Answer> last;
    WaitingQueries& waiting = *m_waiting;
    const auto sendNow = [this, &waiting, rank, query, partial, last, done = last.handler()] {
        RankProcess* live = m_ranks.live(rank);
        if (const auto why = m_unserved.find(rank); why != m_unserved.end()) {
            seek::Answer refusal;
            refusal.error = "cannot be searched there: " + why->second.toStdString();
            refusal.dropped = seek::Answer::Dropped::NoProcess;
            done(refusal);
            return;
        }
        if (live == nullptr) {
            done(answerWithoutProcess(m_ranks, m_savedRanks, rank));
            return;
        }
        const std::shared_ptr<void> sent =
            followsValue(query) || history() != nullptr ? waiting.noteSent() : nullptr;
        live->seeker().ask(query, [last, partial, done, sent](const seek::Answer& answer) {
            if (!answer.partial) {
                done(answer);
            } else if (last.isAwaited()) {
                partial(answer);
            }
        });
    };
    const bool lacksSpan = need && !history()->serves(*need);
    if (lacksSpan) {
        m_needs.insert_or_assign(rank, *need);
    }
    const bool isAbsent = history() == nullptr && followsValue(query) && m_savedRanks.canRestore(rank);
    if (waiting.isRestoring(rank) || lacksSpan || isAbsent) {
        waiting.add(rank, sendNow);
    } else {
        sendNow();
    }
    return last;
}

Task<seek::Answer> SearchOperation::require(RankId rank, const seek::Query& query) const {
    seek::Answer answer = co_await ask(rank, query);
    if (!answer.error.empty()) {
        co_return failure(rankSentence(rank, answer.error));
    }
    co_return std::move(answer);
}

void SearchOperation::cancelQueries() {
    m_waiting->clear();
    m_needs.clear();
    for (RankProcess* live : m_ranks.liveProcesses()) {
        live->seeker().cancel();
    }
}

void SearchOperation::moveTo(const Destinations& targets) {
    const bool restoresRanks = history() != nullptr && !m_ranks.alive();
    if (const QString why = m_pasts.whyUnusable(); !why.isEmpty() && !restoresRanks) {
        end(why);
        return;
    }
    if (const RankId rank = targets.begin()->first; history() == nullptr && m_savedRanks.canRestore(rank)) {
        restoreAndSearch({rank}, [this, rank, targets] {
            if (m_ranks.isLone(rank)) {
                moveTo(targets);
            } else {
                end(rankSentence(rank, "cannot be restored now; select it first"));
            }
        });
        return;
    }
    const std::vector<Target> to = presentWith(targets);
    if (const RankId first = targets.begin()->first; !targets.contains(m_focus.shown())) {
        if (m_focus.get().contains(first)) {
            m_focus.setShown(first);
        } else {
            m_focus.set({first});
        }
    }
    m_stage = Stage::Moving;
    m_rewind.cancelSurvey();
    if (m_inHistory) {
        m_travel.travelOn(m_verb, to);
    } else {
        m_travel.travelTo(m_verb, to);
    }
}

void SearchOperation::end(const QString& problem) {
    m_tasks.cancel();
    if (m_operation.hasSteps()) {
        m_lateEnd = problem;
        m_operation.cancelSurvey(problem);
        return;
    }
    m_stage = Stage::Moving;
    if (history() != nullptr && history()->hasDetours()) {
        cancelQueries();
        m_operation.runSteps(m_verb, history()->endDetours(), [this, problem](const Status&) {
            history()->giveUpDetours();
            end(problem);
            emit m_events.stopped();
        });
        return;
    }
    m_rewind.cancelSurvey();
    emit m_events.verbsChanged();
    emit m_events.operationFinished(problem.isEmpty(), problem);
}

void SearchOperation::setSeriesProgress(const QString& text) {
    m_operation.setSeriesProgress(text);
}

void SearchOperation::endCancelled() {
    end(tr("cancelled; the ranks stay where they are"));
}

void SearchOperation::onOperationFinished(bool ok, const QString& text) {
    // A command that is refused meanwhile reports its failure by the same signal.
    if (m_stage == Stage::Idle || m_rules.busy() || (m_stage == Stage::Reviving && ok)) {
        return;
    }
    m_stage = Stage::Idle;
    m_tasks.cancel();
    m_waiting->clear();
    m_result = ok ? Status(Unit{}) : Error{ErrorCode::Unavailable, text};
    if (!ok) {
        cancelQueries();
    }
    m_operation.setSearchProgress({});
    emit finished(ok);
}

} // namespace stopline::replay
