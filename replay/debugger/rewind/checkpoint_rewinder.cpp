#include "replay/debugger/rewind/checkpoint_rewinder.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/host/checkpoint_policy.h"
#include "replay/protocol/search_requests.h"

#include <QHash>

namespace stopline::replay {

namespace {

constexpr int kPausePatienceMs = 5000;

enum class Relation { Behind, Present, Ahead };

/// Where a target lies relative to the live process.
Relation relationOf(const Target& target, const RankProcess& live, const Target& present) {
    using Kind = Mark::Kind;
    const RankView& view = live.view();
    const Kind kind = target.mark.kind;
    if (isInDebugBuild(target)) {
        return Relation::Behind;
    }
    if (kind == Kind::Exit) {
        return live.ended() ? Relation::Present : Relation::Ahead;
    }
    if (target.place != view.place) {
        return target.place < view.place ? Relation::Behind : Relation::Ahead;
    }
    if (target.stop != 0 && target.stop == present.stop) {
        return Relation::Present;
    }
    if (kind == Kind::Signal && live.ended()) {
        return Relation::Behind;
    }
    if (kind == Kind::Signal || kind == Kind::Abort) {
        return stoppedByFailure(view) ? Relation::Present : Relation::Ahead;
    }
    const bool logs = live.link()->rewindState().limit == trace::DataLimit::None;
    const bool atEvent = (live.link()->status().replay.inCall || !logs) && !stoppedByFailure(view) &&
                         (view.insideMpi || live.link()->status().inHold);
    return atEvent && (kind == Kind::Event || kind == Kind::Inside) && !target.mark.endsInKnownWorker()
               ? Relation::Present
               : Relation::Behind;
}

bool isSameStop(Target one, const Target& other) {
    one.why = other.why;
    one.alone = other.alone;
    one.stop = one.mark.kind == Mark::Kind::Event && !one.place.inside ? other.stop : one.stop;
    return one == other;
}

void addNote(QString& notes, const QString& note) {
    notes += (notes.isEmpty() || note.isEmpty() ? QString() : QStringLiteral("; ")) + note;
}

bool hasCheckpoint(const RankProcess& live, const Target& target) {
    const auto& all = live.link()->rewindState().checkpoints;
    return target.stop != 0 && std::ranges::count(all, target.stop, &trace::CheckpointInfo::stop) != 0;
}

/// Such a checkpoint shows the stop, but a run from there would not repeat the OpenMP tasks.
bool hasOnlyLastResort(const RankProcess& live, const Target& target) {
    const auto& all = live.link()->rewindState().checkpoints;
    const auto earlier = agent::nearestCheckpoint(all, target.place.event.value());
    return earlier && !trace::isLastResort(all[*earlier]) &&
           std::ranges::all_of(all, [&](const trace::CheckpointInfo& one) {
               return one.stop != target.stop || (trace::isLastResort(one) && one.replayed == 0);
           });
}

/// No process has stood there yet, so nothing else tells it from other visits of its address.
bool needsItsCheckpoint(const Target& target) {
    return target.mark.isSought() && target.mark.stops.back().depth == 0;
}

QString whyNoCheckpoint(const RankProcess& live, const Target& target) {
    const agent::RewindState& state = live.link()->rewindState();
    const QString rank = QStringLiteral("rank %1 ").arg(rankText(live.rank()));
    // A replay repeats a crash in the program's own code.
    if ((target.mark.kind == Mark::Kind::Signal && target.place.inside) ||
        target.mark.kind == Mark::Kind::Abort) {
        return rank + QObject::tr("has to fail again");
    }
    if (needsItsCheckpoint(target) || isInDebugBuild(target)) {
        return {};
    }
    const bool isStart = target.place.event.value() == 0 && target.mark.kind == Mark::Kind::Event;
    if (isStart || (target.place.event.value() < 2 && !live.link()->status().mpiLinked)) {
        return rank + QObject::tr("has to start again");
    }
    return hasCheckpoint(live, target) ||
                   agent::nearestCheckpoint(state.checkpoints, target.place.event.value())
               ? QString()
               : rank + state.explain(state.refusal);
}

} // namespace

CheckpointRewinder::CheckpointRewinder(RankTable& ranks, PastProcesses& pasts, ReExecution::Services services)
    : m_ranks(ranks), m_pasts(pasts), m_services(std::move(services)), m_forward(ranks, m_services) {
    connect(&m_forward, &Rewinder::progressed, this, &Rewinder::progressed);
    connect(&m_forward, &Rewinder::silent, this, &Rewinder::silent);
    connect(&m_forward, &Rewinder::finished, this, &CheckpointRewinder::onAdvanced);
    connect(&pasts, &PastProcesses::replayEnded, this,
            [this](RankId rank, trace::PastEnd how, const QString& why) {
                if (m_stage == Stage::Restoring || m_stage == Stage::RunningOn) {
                    stateOf(rank).restored = true;
                    giveUp(how == trace::PastEnd::Present ? tr("the data log ends where %1").arg(why) : why);
                }
            });
}

RankArrival CheckpointRewinder::presentOf(const RankProcess& live, const RewindRequest& request) const {
    if (const RankArrival* present = m_pasts.present(live.rank())) {
        return *present;
    }
    STOPLINE_ASSERT(std::size_t(live.rank().value()) < request.from.size(),
                    "a request covers every live rank");
    const Target& last = request.from[std::size_t(live.rank().value())];
    if (live.view().phase == RankPhase::Exited && last.mark.kind != Mark::Kind::Exit) {
        RankArrival exit = unrememberedStop(live); // its last events are still being read
        exit.target.mark.kind = Mark::Kind::Exit;
        return exit;
    }
    const bool known = (live.stopped() || live.ended()) && last.place == live.view().place;
    return known ? RankArrival{last, true} : unrememberedStop(live);
}

QString CheckpointRewinder::whyNot(const RewindRequest& request) const {
    if (!request.restartReason.isEmpty()) {
        return request.restartReason;
    }
    QString unusable = m_pasts.whyNoHistory();
    if (!unusable.isEmpty() && !m_ranks.inPast()) {
        return unusable;
    }
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        const Target& target = request.to[std::size_t(live->rank().value())];
        const Relation relation = relationOf(target, *live, presentOf(*live, request).target);
        if (relation != Relation::Present && !unusable.isEmpty()) {
            return unusable;
        }
        if (QString why = relation == Relation::Behind ? whyNoCheckpoint(*live, target) : QString();
            !why.isEmpty()) {
            return why;
        }
    }
    return m_pasts.mustRerun() ? unusable : QString();
}

void CheckpointRewinder::enter(Stage stage) {
    STOPLINE_LOG("rewind: checkpoint stage ", stage);
    m_stage = stage;
    m_stageContext = std::make_unique<QObject>();
    m_awaited.clear();
    if (m_approach) {
        m_approach->disconnect(this);
        std::exchange(m_approach, nullptr)->deleteLater();
    }
}

void CheckpointRewinder::start(const RewindRequest& request) {
    m_request = request;
    m_note.clear();
    for (RankProcess* live : m_ranks.liveProcesses()) {
        // The history of commands outlasts a debug build and its job.
        Target& target = m_request.to[std::size_t(live->rank().value())];
        const int build = live->debugBuild().number();
        if (isInDebugBuild(target) && target.mark.build != build) {
            target = sameCallIn(target.place.event <= live->view().place.event ? build : 0, target);
            addNote(m_note, tr("rank %1 is at its last MPI call, because that debug build is gone")
                                .arg(rankText(live->rank())));
        }
    }
    m_cancelled = false;
    m_advanced = false;
    if (std::ranges::any_of(request.to, needsItsCheckpoint)) {
        m_searchedJob = m_services.job();
    }
    m_states.assign(request.to.size(), {});
    enter(Stage::Pausing);
    emit started();
    for (RankProcess* live : m_ranks.liveProcesses()) {
        stateOf(live->rank()).present = presentOf(*live, request);
        if (live->stopped() || live->ended()) {
            continue;
        }
        m_awaited.insert(live->rank());
        const auto paused = [this, live] {
            m_awaited.erase(live->rank());
            stateOf(live->rank()).present = unrememberedStop(*live);
            m_pasts.setPresent(live->rank(), stateOf(live->rank()).present);
            checkPaused();
        };
        connect(live, &RankProcess::stoppedNow, m_stageContext.get(), paused);
        connect(live, &RankProcess::ended_, m_stageContext.get(), paused);
        live->pause();
    }
    QTimer::singleShot(kPausePatienceMs, this, [this, stage = QPointer(m_stageContext.get())] {
        if (stage) {
            giveUp(tr("the job does not stop"));
        }
    });
    checkPaused();
}

void CheckpointRewinder::checkPaused() {
    QTimer::singleShot(0, this, [this, stage = QPointer(m_stageContext.get())] {
        if (stage && m_awaited.empty()) {
            advance();
        }
    });
}

/// The later of two closed cuts, rank by rank, is closed too, so the live job can run there.
void CheckpointRewinder::advance() {
    RewindRequest forward{m_request.to, m_request.to, true};
    bool moves = false;
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        const auto i = std::size_t(live->rank().value());
        forward.from[i] = m_states[i].present.target;
        if (relationOf(m_request.to[i], *live, forward.from[i]) == Relation::Ahead) {
            moves = true;
        } else {
            forward.to[i] = forward.from[i];
        }
    }
    if (!moves) {
        restore();
        return;
    }
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        returnToLive(live->rank());
    }
    if (!m_forward.canContinue(forward)) {
        giveUp(tr("the live job cannot run on to that place"));
        return;
    }
    enter(Stage::Advancing);
    m_advanced = true;
    m_forward.start(forward);
}

void CheckpointRewinder::onAdvanced(const RewindOutcome& outcome) {
    RewindOutcome result = outcome;
    // A rank that waited inside a call may have got its message on the way. A checkpoint brings it back.
    const bool farEnough =
        !m_cancelled && std::ranges::all_of(m_ranks.liveProcesses(), [&](const RankProcess* live) {
            const RankArrival& arrival = outcome.arrivals[std::size_t(live->rank().value())];
            const Place waited = stateOf(live->rank()).present.target.place;
            return arrival.exact || (waited.inside && arrival.target.place == waited &&
                                     live->view().place > waited && live->view().why == StopWhy::Stopline);
        });
    for (std::size_t i = 0; i < m_states.size(); ++i) {
        if (outcome.arrivals[i].target == m_states[i].present.target && outcome.arrivals[i].exact) {
            result.arrivals[i] = m_states[i].present;
            if (result.retry) {
                (*result.retry)[i] = m_request.to[i];
            }
        }
        m_states[i].present = result.arrivals[i];
    }
    m_note = outcome.ok ? outcome.text : QString();
    if ((outcome.ok || farEnough) && !outcome.retry) {
        for (const RankProcess* live : m_ranks.liveProcesses()) {
            if (RankArrival& present = stateOf(live->rank()).present;
                present.target.place != live->view().place) {
                present = unrememberedStop(*live);
            }
        }
        restore();
    } else {
        enter(Stage::Idle);
        emit finished(result);
    }
}

void CheckpointRewinder::returnToLive(RankId rank) {
    stateOf(rank).arrival = stateOf(rank).present;
    m_ranks.returnToLive(rank);
}

void CheckpointRewinder::restore() {
    enter(Stage::Restoring);
    for (RankProcess* live : m_ranks.liveProcesses()) {
        const RankId rank = live->rank();
        RankState& state = stateOf(rank);
        const Target& target = targetOf(rank);
        const RankProcess* past = m_pasts.process(rank);
        state.arrival = {target, true};
        state.arrival.target.alone = false;
        if (relationOf(target, *live, state.present.target) != Relation::Behind) {
            returnToLive(rank);
            state.arrival.target.why = target.why;
        } else if (past == nullptr || !past->stopped() ||
                   past->link()->status().replay.ended != trace::PastEnd::None ||
                   (!past->view().difference.isEmpty() &&
                    m_pasts.nearestExactEvent(rank) == target.place.event) ||
                   !isSameStop(m_request.from[std::size_t(rank.value())], target)) {
            state.restored = true;
            m_awaited.insert(rank);
        }
    }
    // The ranks of a host share its free memory.
    QHash<QString, int> movers;
    for (const RankId rank : m_awaited) {
        ++movers[m_ranks.live(rank)->view().host];
    }
    for (const RankId rank : std::vector(m_awaited.begin(), m_awaited.end())) {
        const RankProcess* live = m_ranks.live(rank);
        live->link()->requestRewind(
            agent::commands::AnnounceMovers{std::uint64_t(movers[live->view().host])});
        startPast(rank);
    }
    emit progressed();
    if (m_awaited.empty()) {
        runOn();
    }
}

/// The stop of a worker in the live rank has no checkpoint. Reverse steps push the checkpoints of earlier
/// stops out, so the seeker restores those too.
bool CheckpointRewinder::asksSeeker(const RankProcess& live, const Target& target) const {
    const Mark& mark = target.mark;
    if (mark.job != m_services.job()) {
        return false;
    }
    if (hasCheckpoint(live, target)) {
        return mark.kind == Mark::Kind::Code && mark.isTraceable() &&
               !mark.endsWith(seek::Trigger::Kind::End) && hasOnlyLastResort(live, target);
    }
    if (mark.endsInKnownWorker()) {
        return mark.stops.back().assignment == 0;
    }
    // A saved bookmark can be the result of a search in the job that was saved.
    const bool searched =
        mark.job == m_searchedJob || std::ranges::count(mark.stops, 0, &seek::Stop::ordinal) != 0;
    return mark.kind == Mark::Kind::Code && (searched || isInDebugBuild(target)) && mark.isTraceable() &&
           (mark.isSought() || !mark.endsWith(seek::Trigger::Kind::End));
}

void CheckpointRewinder::startPast(RankId rank) {
    const auto start = [this, rank, stage = QPointer(m_stageContext.get())](const seek::Answer& answer) {
        if (stage && targetOf(rank).mark.isSought() && !answer.error.empty()) {
            giveUp(rankSentence(rank, answer.error));
        } else if (stage) {
            const Mark::Kind kind = targetOf(rank).mark.kind;
            m_pasts.start(rank, targetOf(rank), stateOf(rank).present,
                          (m_ranks.count() > PastProcesses::kMostRanksWithGdb ||
                           m_ranks.live(rank)->tracer() != nullptr) &&
                              kind != Mark::Kind::Start && kind != Mark::Kind::Signal &&
                              !isInDebugBuild(targetOf(rank)));
        }
    };
    if (RankProcess& live = *m_ranks.live(rank); asksSeeker(live, targetOf(rank))) {
        const seek::CheckpointRequest request{targetOf(rank).stop, targetOf(rank).place.event.value()};
        live.seeker().ask({request, targetOf(rank).mark.trimmed()}, start);
    } else {
        start({});
    }
}

void CheckpointRewinder::joined(RankProcess* rank) {
    if (m_stage == Stage::Restoring) {
        rank->release();
        rank->letGo();
    }
}

void CheckpointRewinder::arrived(RankProcess* rank) {
    if (m_stage == Stage::Advancing) {
        m_forward.arrived(rank);
    } else if (m_approach) {
        m_approach->arrived(rank);
    } else if (!rank->view().past) {
        rank->release();
    }
}

void CheckpointRewinder::stopped(RankProcess* rank) {
    if (m_stage == Stage::Advancing) {
        if (rank->stopped()) {
            m_forward.stopped(rank);
        }
    } else if (m_approach) {
        m_approach->stopped(rank);
    } else if (m_stage == Stage::Restoring && m_awaited.erase(rank->rank()) != 0) {
        if (rank->view().why != StopWhy::Stopline ||
            rank->view().place.event != targetOf(rank->rank()).place.event) {
            giveUp(tr("the replay of rank %1 did not reach its place: %2")
                       .arg(rankText(rank->rank()), stateText(rank->view())));
        } else if (m_awaited.empty()) {
            runOn();
        } else {
            emit progressed();
        }
    }
}

void CheckpointRewinder::ended(RankProcess* rank) {
    if (m_stage == Stage::Advancing) {
        m_forward.ended(rank);
    } else if (rank->view().past) {
        giveUp(tr("gdb could not join the past process of rank %1").arg(rankText(rank->rank())));
    }
}

void CheckpointRewinder::runOn() {
    enter(Stage::RunningOn);
    std::vector<RankProcess*> running;
    std::vector<Target> targets = m_request.to;
    QVector<RankId> withoutWorker;
    for (RankProcess* rank : m_ranks.processes()) {
        if (!stateOf(rank->rank()).restored) {
            continue;
        }
        Target& target = targets[std::size_t(rank->rank().value())];
        const agent::PastWay way = rank->link()->status().replay.way;
        const bool beside = target.mark.endsBesideCall();
        if (beside && way == agent::PastWay::Stop) {
            target.mark.kind = Mark::Kind::Code; // the main thread is in its call, and the worker follows
        } else if (beside) {
            withoutWorker << rank->rank();
            stateOf(rank->rank()).arrival.exact = false;
        }
        const Mark::Kind kind = target.mark.kind;
        if (way == agent::PastWay::Call || (beside && way != agent::PastWay::Stop) ||
            (kind != Mark::Kind::Code && kind != Mark::Kind::Start && kind != Mark::Kind::Signal)) {
            if (target.place.inside) {
                rank->showInsideCall();
            }
            continue;
        }
        if (way != agent::PastWay::Stop && needsItsCheckpoint(target)) {
            giveUp(tr("rank %1 has no memory for a checkpoint at that place (raise --checkpoint-memory)")
                       .arg(rankText(rank->rank())));
            return;
        }
        if (DeferredGdb* deferred = rank->deferredGdb();
            way == agent::PastWay::Stop && deferred != nullptr && !deferred->wanted()) {
            deferred->setStopAddress(target.mark.stops.back().pc);
            rank->setWhy(target.why);
            continue;
        }
        running.push_back(rank);
    }
    if (!withoutWorker.isEmpty()) {
        addNote(m_note, rankListText(withoutWorker) + QLatin1String(kWorkerElsewhere));
    }
    m_approach = new Approach(m_services.recording(), std::move(targets), this);
    connect(m_approach, &Approach::finished, this, &CheckpointRewinder::onRanOn);
    m_approach->runOnFrom(running);
}

void CheckpointRewinder::onRanOn(const RewindOutcome& result) {
    if (!result.ok && !result.retry) {
        giveUp(result.text);
        return;
    }
    RewindOutcome outcome;
    outcome.ok = result.ok;
    outcome.text = m_note;
    addNote(outcome.text, result.text);
    for (std::size_t i = 0; i < m_states.size(); ++i) {
        RankArrival& arrival = m_states[i].arrival;
        if (!m_states[i].restored) {
            continue;
        }
        arrival.exact = arrival.exact && result.arrivals[i].exact;
        if (RankProcess* past = m_pasts.process(RankId(std::int32_t(i)));
            past != nullptr && arrival.exact && arrival.target.place.inside &&
            arrival.target.mark.endsBesideCall()) {
            past->showInsideCall();
            past->setWhy(arrival.target.why);
        }
    }
    if (result.retry) {
        // The session's idea of where the ranks are is out of date, so the next attempt is made here.
        m_note = outcome.text;
        m_request.to = *result.retry;
        for (std::size_t i = 0; i < m_states.size(); ++i) {
            m_request.from[i] =
                m_states[i].arrival.exact ? m_request.to[i] : Target{{kNoThreshold, false}, {}};
            m_states[i].restored = false;
        }
        restore();
        return;
    }
    finish(outcome);
}

void CheckpointRewinder::giveUp(const QString& why) {
    const bool restartHelps = std::ranges::none_of(m_request.to, needsItsCheckpoint) &&
                              std::ranges::none_of(m_request.to, isInDebugBuild);
    if (!restartHelps || !m_services.mayRestart()) {
        stopShort(why, restartHelps);
        return;
    }
    abandon();
    emit declined(why);
}

/// A past process that has not arrived is of no use, so all ranks return to the present.
void CheckpointRewinder::stopShort(const QString& why, bool restartHelps) {
    abandon();
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        returnToLive(live->rank());
    }
    RewindOutcome outcome;
    outcome.text = why;
    outcome.refused = !m_advanced;
    outcome.restartReason = restartHelps ? why : QString();
    finish(outcome);
}

void CheckpointRewinder::cancel(const CancelReason& why) {
    if (m_stage == Stage::Advancing) {
        m_cancelled = true;
        m_forward.cancel(why);
    } else {
        stopShort(why.cause + tr("; the ranks are in the present"));
    }
}

void CheckpointRewinder::abandon() {
    m_forward.abandon();
    enter(Stage::Idle);
}

void CheckpointRewinder::finish(RewindOutcome outcome) {
    enter(Stage::Idle);
    for (const RankState& state : m_states) {
        outcome.arrivals.push_back(state.arrival);
    }
    emit finished(outcome);
}

QString CheckpointRewinder::progress() const {
    if (m_stage == Stage::Advancing) {
        return m_forward.progress();
    }
    if (m_stage == Stage::Pausing) {
        return tr("stopping the job");
    }
    return tr("%1 of %2 ranks there, from checkpoints")
        .arg(m_states.size() - m_awaited.size())
        .arg(m_states.size());
}

} // namespace stopline::replay
