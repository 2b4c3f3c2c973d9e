#include "replay/debugger/rewind/approach.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/debugger/job/final_stop.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/rewind/arrival_check.h"
#include "tracelib/format/control/python_stops.h"

#include <algorithm>

namespace stopline::replay {

namespace {
constexpr int kLookMs = 50; ///< between two looks at ranks on their way
constexpr int kCancelMs = 5000;
constexpr qint64 kPatienceMs = 8000; ///< longer than a place is searched for that is passed again and again
} // namespace

Approach::Approach(const Recording& recording, std::vector<Target> targets, QObject* parent)
    : QObject(parent), m_recording(recording), m_targets(std::move(targets)), m_travellers(m_targets.size()) {
    for (std::size_t i = 0; i < m_travellers.size(); ++i) {
        const JobRanks* job = spawnOf(i);
        if (job == nullptr || job->spawner.value() < 0 || std::size_t(job->spawner.value()) >= m_targets.size()) {
            continue;
        }
        const Target& spawner = m_targets[std::size_t(job->spawner.value())];
        const bool spawned = spawner.place.event > job->spawnEvent || (spawner.place.event == job->spawnEvent && spawner.place.inside) ||
                             spawner.mark.kind == Mark::Kind::Exit;
        if (!spawned) {
            m_travellers[i].leg = Leg::There; // it is not to be yet
        }
    }
    m_tick.setInterval(kLookMs);
    connect(&m_tick, &QTimer::timeout, this, &Approach::tick);
    m_tick.start();
}

const JobRanks* Approach::spawnOf(std::size_t rank) const {
    const JobTable& jobs = m_recording.jobs();
    const std::size_t job = jobs.jobOf(RankId(std::int32_t(rank)));
    return job == 0 ? nullptr : &jobs.all()[job];
}

/// Of a rank that is not there: whether the one that is to spawn it may still do so.
bool Approach::mayCome(std::size_t rank) const {
    const JobRanks* job = spawnOf(rank);
    if (job == nullptr || job->spawner.value() < 0 || m_travellers[rank].process != nullptr) {
        return true;
    }
    const Leg spawner = m_travellers[std::size_t(job->spawner.value())].leg;
    return spawner == Leg::Absent || spawner == Leg::Gated || spawner == Leg::Travelling || spawner == Leg::Inside ||
           spawner == Leg::RunningOn;
}

void Approach::addRanks(int count) {
    m_targets.resize(std::size_t(count));
    m_travellers.resize(std::size_t(count));
    cancel(QStringLiteral("the program has spawned processes that it had not spawned before"));
}

EventIndex Approach::thresholdOf(RankId rank) const {
    const Target& target = targetOf(rank);
    switch (target.mark.kind) {
    case Mark::Kind::Event:
    case Mark::Kind::Code:
        return target.place.event.value() == 0 ? kNoThreshold : target.place.event;
    case Mark::Kind::Inside: // a guard: it is to block in the call, so its end must not come
    case Mark::Kind::Signal:
        return EventIndex(target.place.event.value() + 1);
    case Mark::Kind::Abort:
    case Mark::Kind::Exit:
    case Mark::Kind::Start:
        break;
    }
    return kNoThreshold;
}

EventIndex Approach::firstThresholdOf(RankId rank) const {
    const Target& target = targetOf(rank);
    const bool fails = target.mark.kind == Mark::Kind::Abort || target.mark.kind == Mark::Kind::Signal;
    return fails && target.place.event.value() >= 2 ? target.place.event : thresholdOf(rank);
}

bool Approach::endDelays() {
    if (std::ranges::count(m_travellers, Leg::Delayed, &Traveller::leg) == 0) {
        return false;
    }
    for (Traveller& traveller : m_travellers) {
        if (traveller.leg == Leg::Delayed) {
            traveller.leg = Leg::Failing;
            traveller.process->release();
        } else if (traveller.leg == Leg::Stuck) { // it may have waited for the call that fails
            traveller.leg = Leg::Travelling;
        }
        traveller.still.restart();
    }
    return true;
}

void Approach::configure(RankId rank, agent::RankConfig& config) const {
    const Target& target = targetOf(rank);
    config.threshold = firstThresholdOf(rank);
    // Joining at the end of MPI_Init is the quickest, but a place before that needs gdb earlier.
    const bool early = target.place.event.value() < 2;
    config.gate = early ? trace::Gate::Constructor : trace::Gate::InitEnd;
    if (target.place.event.value() == 0 && target.mark.kind != Mark::Kind::Event && target.mark.kind != Mark::Kind::Start) {
        config.alsoNoted |= trace::kPythonFromStart;
    }
}

void Approach::leaveOut(RankId rank) {
    m_travellers.at(std::size_t(rank.value())).leg = Leg::There;
}

void Approach::add(RankProcess* rank) {
    of(rank).process = rank;
    of(rank).still.start();
    if (m_cancelling) {
        rank->pause(); // where it is: nobody lets it come any further
    }
}

void Approach::continueFrom(const std::vector<RankProcess*>& ranks, const std::vector<bool>& stays) {
    for (RankProcess* rank : ranks) {
        Traveller& traveller = of(rank);
        traveller.process = rank;
        traveller.still.start();
        const Target& target = targetOf(rank->rank());
        const bool atPlace = rank->view().place == target.place && target.mark.kind == Mark::Kind::Event;
        if (stays[std::size_t(rank->rank().value())]) {
            traveller.leg = Leg::There;
            continue;
        }
        if (rank->ended() || (atPlace && rank->view().why != StopWhy::Stopline)) {
            traveller.leg = Leg::There;
            continue;
        }
        // A rank that stands at a stopline already goes back to holding, so that its peers make progress.
        const bool hasEventsLeft = rank->view().place.event < target.place.event;
        rank->link()->setThreshold(atPlace         ? rank->view().place.event
                                   : hasEventsLeft ? firstThresholdOf(rank->rank())
                                                   : thresholdOf(rank->rank()));
        traveller.leg = Leg::Travelling;
        rank->letGo();
    }
    QMetaObject::invokeMethod(this, &Approach::check, Qt::QueuedConnection);
}

void Approach::joined(RankProcess* rank) {
    if (m_cancelling) {
        rank->keep();
        finishCancel();
        return;
    }
    Traveller& traveller = of(rank);
    const Target& target = targetOf(rank->rank());
    if (target.place.event.value() == 0) {
        // One that loads MPI late is known from MPI_Init on: that is as near to its start as it can be held.
        if (target.mark.kind == Mark::Kind::Event || (!rank->link()->status().mpiLinked && !isScriptBeforeInit(*rank))) {
            rank->keep();
            there(rank);
            return;
        }
        if (target.mark.kind == Mark::Kind::Code) {
            runOn(rank);
            return;
        }
        if (target.mark.kind == Mark::Kind::Start) {
            runToMain(rank);
            return;
        }
    }
    traveller.leg = Leg::Gated;
    openGates();
}

void Approach::openGates() {
    for (std::size_t i = 0; i < m_travellers.size(); ++i) {
        if (m_travellers[i].leg == Leg::Absent && spawnOf(i) == nullptr) {
            return;
        }
    }
    for (Traveller& traveller : m_travellers) {
        if (traveller.leg == Leg::Gated) {
            traveller.leg = Leg::Travelling;
            traveller.still.restart();
            traveller.process->letGo();
        }
    }
}

void Approach::arrived(RankProcess* rank) {
    if (m_cancelling) {
        rank->release();
        return;
    }
    Traveller& traveller = of(rank);
    if (traveller.leg == Leg::RunningOn || traveller.leg == Leg::Pausing) {
        rank->release(); // the guard: stopped() sees where it is
        return;
    }
    if (traveller.leg != Leg::Travelling && traveller.leg != Leg::Inside && traveller.leg != Leg::Stuck &&
        traveller.leg != Leg::Absent) {
        return;
    }
    const bool logIsOver = rank->link()->rewindState().alone.ended != trace::PastEnd::None; // it holds for good
    if (firstThresholdOf(rank->rank()) != thresholdOf(rank->rank()) && !m_released && !logIsOver &&
        rank->link()->status().event == targetOf(rank->rank()).place.event) {
        traveller.leg = Leg::Delayed;
        check();
        return;
    }
    traveller.leg = Leg::Arrived;
    emit progressed();
    if (m_released) {
        traveller.leg = Leg::Releasing;
        rank->release();
        return;
    }
    check();
}

void Approach::stopped(RankProcess* rank) {
    if (m_cancelling) {
        finishCancel();
        return;
    }
    Traveller& traveller = of(rank);
    const RankView& view = rank->view();
    const Target& target = targetOf(rank->rank());
    if (m_acceptsFailures && rank->isFinalState() && traveller.leg != Leg::There) { // it is the saved end
        m_targets[std::size_t(rank->rank().value())] = {view.place, {}};
        traveller.approximate = true;
        rank->link()->setThreshold(kNoThreshold);
        there(rank);
        return;
    }
    switch (traveller.leg) {
    case Leg::RunningOn:
        if (traveller.follower) {
            traveller.follower->onStop();
        } else {
            view.why == StopWhy::Start ? there(rank) : followed(rank, {MarkFollower::Outcome::Kind::Failed}, stateText(view));
        }
        return;
    case Leg::Failing:
        if (view.why == StopWhy::Stopline) {
            traveller.leg = Leg::Travelling;
            rank->link()->setThreshold(thresholdOf(rank->rank()));
            rank->letGo();
            return;
        }
        break;
    case Leg::Releasing:
        if (target.mark.kind == Mark::Kind::Code && view.why == StopWhy::Stopline) {
            runOn(rank);
            return;
        }
        break;
    case Leg::There:
    case Leg::Elsewhere:
        return;
    default:
        break;
    }
    if ((view.why == StopWhy::Signal && view.place.event < target.place.event) || isAtPythonBreakpoint(*rank)) {
        rank->letGo(); // the recorded run has passed this stop too
        return;
    }
    const bool signal = target.mark.kind == Mark::Kind::Signal && view.why == StopWhy::Signal;
    const bool abort = target.mark.kind == Mark::Kind::Abort &&
                       (view.why == StopWhy::Abort || view.why == StopWhy::MpiError || view.why == StopWhy::ExitNoFinalize);
    const bool place = view.place == target.place;
    if ((signal || abort) && view.place.event == target.place.event) {
        there(rank);
    } else if (m_acceptsFailures && target.mark.kind == Mark::Kind::Signal &&
               (view.why == StopWhy::Stopline ? view.place.event.value() == target.place.event.value() + 1
                                              : view.why == StopWhy::Paused && place)) {
        // A signal from outside does not come again, so the restored rank runs on to the end of its log, or for ever.
        m_targets[std::size_t(rank->rank().value())] = {view.place, {}};
        traveller.approximate = true;
        m_unsignalled << rank->rank();
        rank->link()->setThreshold(kNoThreshold);
        there(rank);
    } else if (place && (view.why == StopWhy::Stopline || view.why == StopWhy::Paused)) {
        there(rank);
    } else if (m_acceptsFailures && ((stoppedByFailure(view) && view.why != StopWhy::Signal) ||
                                     (view.why == StopWhy::Stopline && target.place == Place{view.place.event, true}))) {
        // The data log ends before a call that has failed.
        m_targets[std::size_t(rank->rank().value())] = {view.place, {}};
        traveller.approximate = true;
        rank->link()->setThreshold(kNoThreshold);
        there(rank);
    } else if (target.mark.kind == Mark::Kind::Inside && view.why == StopWhy::Stopline &&
               view.place.event.value() == target.place.event.value() + 1) {
        // The plan assumes the smallest eager limit. A transport with a larger one completes the send by itself.
        Target& reached = m_targets[std::size_t(rank->rank().value())];
        reached.place = view.place;
        reached.mark = {};
        m_unblocked << rank->rank();
        there(rank);
    } else if (view.why == StopWhy::Signal && isOwnFault(signalOfName(rank->lastStop().signalName))) {
        // MPI goes on delivering messages while a rank is held, so a freed receive buffer can crash it there.
        m_broken = true;
        elsewhere(rank, QStringLiteral("rank %1 crashed %2%3: %4")
                            .arg(rankText(rank->rank()), rank->link()->status().inHold ? QStringLiteral("while it was held ") : QString(),
                                 QString::fromStdString(m_recording.timeline().describe(rank->rank(), view.place)), view.detail));
    } else if (!traveller.reason.isEmpty()) {
        elsewhere(rank, traveller.reason);
    } else {
        elsewhere(rank, QStringLiteral("rank %1 stopped %2 instead of %3: %4")
                            .arg(rankText(rank->rank()))
                            .arg(QString::fromStdString(m_recording.timeline().describe(rank->rank(), view.place)),
                                 QString::fromStdString(m_recording.timeline().describe(rank->rank(), target.place)),
                                 stateText(view)));
    }
}

void Approach::ended(RankProcess* rank) {
    if (m_cancelling) {
        finishCancel();
        return;
    }
    Traveller& traveller = of(rank);
    if (traveller.leg == Leg::There || traveller.leg == Leg::Elsewhere) {
        return;
    }
    if (targetOf(rank->rank()).mark.kind == Mark::Kind::Exit) {
        there(rank);
    } else {
        m_broken = true;
        elsewhere(rank, QStringLiteral("rank %1 ended before its place: %2").arg(rankText(rank->rank())).arg(
                            stateText(rank->view())));
    }
}

void Approach::check() {
    if (m_finished || m_released || m_cancelling) {
        return;
    }
    for (std::size_t i = 0; i < m_travellers.size(); ++i) {
        const Leg leg = m_travellers[i].leg;
        if ((leg == Leg::Absent && mayCome(i)) || leg == Leg::Gated || leg == Leg::Travelling || leg == Leg::RunningOn ||
            leg == Leg::Failing) {
            return;
        }
    }
    if (!endDelays()) {
        releaseAll();
    }
}

void Approach::releaseAll() {
    m_released = true;
    m_settling.start();
    for (Traveller& traveller : m_travellers) {
        if (traveller.leg == Leg::Arrived) {
            traveller.leg = Leg::Releasing;
            traveller.process->release();
        } else if (traveller.leg == Leg::Inside || traveller.leg == Leg::Stuck) {
            traveller.leg = Leg::Pausing;
            traveller.process->pause();
        }
    }
    finishIfDone();
}

void Approach::runOnFrom(const std::vector<RankProcess*>& ranks) {
    m_released = true;
    for (Traveller& traveller : m_travellers) {
        traveller.leg = Leg::There;
    }
    for (RankProcess* rank : ranks) {
        of(rank).process = rank;
        if (targetOf(rank->rank()).mark.kind == Mark::Kind::Signal) {
            of(rank).leg = Leg::Failing;
            stopped(rank);
            continue;
        }
        targetOf(rank->rank()).mark.kind == Mark::Kind::Start ? runToMain(rank) : runOn(rank);
    }
    finishIfDone();
}

void Approach::runOn(RankProcess* rank) {
    STOPLINE_ASSERT(!of(rank).follower, "a rank follows its mark once in an approach");
    of(rank).leg = Leg::RunningOn;
    openGates();
    of(rank).follower = std::make_unique<MarkFollower>(*rank, targetOf(rank->rank()), std::bind_front(&Approach::followed, this, rank));
}

/// The nearest place to wherever it stood before its first event that can be found again.
void Approach::runToMain(RankProcess* rank) {
    Traveller& traveller = of(rank);
    traveller.leg = Leg::RunningOn;
    traveller.approximate = true;
    m_starts << rank->rank();
    openGates();
    if (rank->stopped()) {
        rank->showRunning();
    }
    rank->runToMain([this, self = QPointer<Approach>(this), rank] {
        if (self) {
            rank->keep();
            there(rank);
        }
    });
}

void Approach::followed(RankProcess* rank, const MarkFollower::Outcome& outcome, const QString& problem) {
    if (outcome.doubtful) {
        of(rank).approximate = true;
        m_rounds << rank->rank();
    }
    if (outcome.kind == MarkFollower::Outcome::Kind::Arrived) {
        there(rank);
    } else if (outcome.kind == MarkFollower::Outcome::Kind::Failed) {
        elsewhere(rank, QStringLiteral("rank %1: %2").arg(rankText(rank->rank()), problem));
    } else {
        Target& target = m_targets[std::size_t(rank->rank().value())];
        target.mark = outcome.retry;
        target.stop = newStopNumber();
        if (target.mark.kind == Mark::Kind::Event) {
            m_early << rank->rank();
        }
        m_guardFired = true;
        elsewhere(rank, {});
    }
}

QString Approach::note() const {
    const std::pair<QVector<RankId>, const char*> all[] = {
        {m_early, " did not pass the old place between two calls again; the place is the call before it"},
        {m_starts, ": at the start; the exact place before MPI_Init cannot be found again"},
        {m_rounds, ": the line is that of the old place, but whether the values are cannot be told: it may be another round of a loop"},
        {m_otherThread, ": another thread has come to the old place"},
        {m_withoutWorker, kWorkerElsewhere},
        {m_unblocked, ": MPI completed the call without waiting, so the place is after the call"}};
    QStringList notes;
    for (const auto& [ranks, text] : all) {
        if (!ranks.isEmpty()) {
            notes << rankListText(ranks) + QLatin1String(text);
        }
    }
    return notes.join(QStringLiteral("; "));
}

void Approach::there(RankProcess* rank) {
    const Target& target = targetOf(rank->rank());
    const ArrivalMismatch mismatch = rank->ended() ? ArrivalMismatch() : checkArrival(target, rank->view(), rank->observedStop());
    if (target.mark.kind == Mark::Kind::Inside && target.mark.endsBesideCall()) {
        of(rank).approximate = true;
        m_withoutWorker << rank->rank();
    }
    if (mismatch.onlyThread) {
        of(rank).approximate = true;
        m_otherThread << rank->rank();
    } else if (!mismatch.text.isEmpty()) {
        elsewhere(rank, QStringLiteral("rank %1 %2").arg(rankText(rank->rank()), mismatch.text));
        return;
    }
    of(rank).leg = Leg::There;
    openGates();
    if (target.mark.kind == Mark::Kind::Code) {
        rank->setWhy(target.why); // not the breakpoint that served to bring it here
    } else if (target.mark.kind == Mark::Kind::Inside || target.mark.kind == Mark::Kind::Signal) {
        rank->link()->setThreshold(kNoThreshold); // the guard behind the place is not to stop the user's next command
    }
    emit progressed();
    m_released ? finishIfDone() : check();
}

void Approach::elsewhere(RankProcess* rank, const QString& reason) {
    of(rank).leg = Leg::Elsewhere;
    of(rank).reason = reason;
    if (!rank->ended() && rank->view().why != StopWhy::Stopline) {
        rank->link()->setThreshold(kNoThreshold); // nor is the place that it did not come to
    }
    openGates();
    emit progressed();
    m_released ? finishIfDone() : check();
}

void Approach::finishIfDone() {
    if (m_finished || !m_released || m_cancelling) {
        return;
    }
    RewindOutcome outcome;
    outcome.ok = true;
    QStringList reasons;
    QStringList strays;
    const auto leftOut = std::ranges::count_if(m_travellers, [](const Traveller& one) { return one.process == nullptr; });
    for (std::size_t i = 0; i < m_travellers.size(); ++i) {
        const Traveller& traveller = m_travellers[i];
        if (traveller.leg == Leg::Absent && !mayCome(i)) {
            outcome.ok = false;
            reasons << QStringLiteral("rank %1 has not been spawned").arg(rankText(RankId(std::int32_t(i))));
        } else if (traveller.leg == Leg::Elsewhere && m_acceptsFailures && !traveller.reason.isEmpty() &&
                   std::ranges::count(m_travellers, Leg::There, &Traveller::leg) > leftOut) {
            strays << traveller.reason; // restored ranks do not depend on each other
        } else if (traveller.leg == Leg::Elsewhere) {
            outcome.ok = false;
            reasons << traveller.reason;
        } else if (traveller.leg != Leg::There) {
            return;
        }
    }
    reasons.removeAll(QString());
    if (const QString said = note(); !said.isEmpty()) {
        reasons.prepend(said);
    }
    outcome.text = reasons.join(QStringLiteral("; "));
    if (!m_unsignalled.isEmpty()) {
        outcome.warning = QStringLiteral("In %1, the fatal signal has not come again, so this is not where it struck. "
                                         "It may have come from outside.").arg(rankListText(m_unsignalled));
    }
    if (!strays.isEmpty()) {
        outcome.warning = QStringLiteral("Not every restored rank has repeated the recording: %1. %2").arg(strays.join(u"; "), outcome.warning).trimmed();
    }
    if (m_guardFired) {
        outcome.retry = m_targets;
    }
    finish(outcome);
}

void Approach::cancel(const QString& why) {
    if (m_finished || m_cancelling) {
        return;
    }
    m_cancelling = true;
    m_cancelText = why;
    m_tick.stop();
    for (Traveller& traveller : m_travellers) {
        if (traveller.process == nullptr || traveller.process->ended()) {
            continue;
        }
        if (traveller.follower) {
            traveller.follower->cancel();
        }
        traveller.process->link()->setThreshold(kNoThreshold);
        traveller.process->pause();
    }
    // Ranks that have not joined yet are joined where they are; an agent that never comes must not keep the rest.
    QTimer::singleShot(kCancelMs, this, [this] {
        m_cancelLate = true;
        finishCancel();
    });
    QMetaObject::invokeMethod(this, &Approach::finishCancel, Qt::QueuedConnection);
}

void Approach::finishCancel() {
    if (m_finished) {
        return;
    }
    for (const Traveller& traveller : m_travellers) {
        const RankProcess* process = traveller.process.data();
        if (!m_cancelLate && process != nullptr && !process->stopped() && !process->ended() &&
            process->view().phase != RankPhase::Failed) {
            return;
        }
    }
    RewindOutcome outcome;
    outcome.text = m_cancelText;
    finish(outcome);
}

void Approach::finish(RewindOutcome outcome) {
    for (std::size_t i = 0; i < m_travellers.size(); ++i) {
        outcome.arrivals.push_back({m_targets[i], m_travellers[i].leg == Leg::There && !m_travellers[i].approximate});
    }
    m_finished = true;
    m_tick.stop();
    emit finished(outcome);
}

QString Approach::progress() const {
    int done = 0;
    for (const Traveller& traveller : m_travellers) {
        done += traveller.leg == Leg::Arrived || traveller.leg == Leg::Inside || traveller.leg == Leg::There ||
                        traveller.leg == Leg::Releasing || traveller.leg == Leg::Pausing
                    ? 1
                    : 0;
    }
    QString text = QStringLiteral("%1 of %2 ranks there").arg(done).arg(m_travellers.size());
    // How long the program takes to there is its own affair; if it never comes there again, the user has to know whom to
    // wait for no longer.
    for (std::size_t i = 0; i < m_travellers.size(); ++i) {
        const Traveller& traveller = m_travellers[i];
        if (traveller.leg == Leg::RunningOn && traveller.follower && traveller.follower->elapsedMs() > kPatienceMs) {
            text += QStringLiteral("; rank %1 has been running from its last call to its old place for %2 s").arg(rankText(RankId(std::int32_t(i)))).arg(traveller.follower->elapsedMs() / 1000);
        }
    }
    return text;
}

} // namespace stopline::replay
