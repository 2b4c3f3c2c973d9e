#include "replay/debugger/session/jobs/checkpoint_keeper.h"

#include "gdbmi/base/process/host_limits.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/job/stored/stored_rank.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/trust.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

namespace {

constexpr int kIdleMs = 300;
constexpr int kPruneMs = 2000;

} // namespace

CheckpointKeeper::CheckpointKeeper(Core& core, RecordSystem& record)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_pasts(core.pasts), m_notices(core.notices),
      m_focus(core.focus), m_recording(record.recording), m_follower(record.follower),
      m_stopline(record.selection), m_job(core.job) {
    for (QTimer* timer : {&m_idle, &m_prune, &m_changed}) {
        timer->setSingleShot(true);
    }
    connect(&m_idle, &QTimer::timeout, this, &CheckpointKeeper::prepareRewind);
    connect(&m_prune, &QTimer::timeout, this, &CheckpointKeeper::pruneAndWait);
    connect(&m_changed, &QTimer::timeout, &core.events, &SessionEvents::checkpointsChanged);
    connect(&core.events, &SessionEvents::stopped, this, &CheckpointKeeper::warnOfDifferences);
    for (const auto signal :
         {&SessionEvents::stopped, &SessionEvents::focusChanged, &SessionEvents::stoplineChanged}) {
        connect(&core.events, signal, this, [this] { m_idle.start(kIdleMs); });
    }
    connect(&core.events, &SessionEvents::stoplineChanged, this, [this] { m_stoplineIsNew = true; });
    connect(&core.events, &SessionEvents::stopped, this, [this] { m_stopIsNew = true; });
    connect(&core.job, &JobScope::begun, this, &CheckpointKeeper::beginJob);
}

void CheckpointKeeper::beginJob() {
    constexpr quint64 kAmpleTasks = 100;
    if (const quint64 free = process::freeTasks(kAmpleTasks);
        free < kAmpleTasks && m_notices.firstTime(QStringLiteral("process limit"))) {
        m_notices.say(Severity::Warning,
                      tr("Only %1 more processes and threads may be started on this host.").arg(free),
                      tr("Each rank needs about 8, and going back as many again. Raise `ulimit -u` or the "
                         "cgroup's pids.max."));
    }
    m_pasts.distrust({}, false);
    if (m_pasts.settings().domino && !m_ranks.alone()) {
        m_job->domino = std::make_unique<DominoLog>(
            m_ranks, m_pasts, [this]() -> const Timeline& { return m_recording.timeline(); });
        m_prune.start(kPruneMs);
    }
}

void CheckpointKeeper::configure(agent::RankConfig& config) const {
    const RewindSettings& settings = m_pasts.settings();
    if (settings.mode == RewindMode::Rerun) {
        return;
    }
    config.data.use = settings.domino ? agent::DataUse::Domino : agent::DataUse::Rewind;
    config.data.intervalNs = std::chrono::nanoseconds(settings.interval).count();
    config.data.everyEvents = settings.everyEvents;
    config.data.memoryBytes = settings.memoryBytes;
    config.data.diskBytes = settings.logBytes;
    config.data.directory = settings.logDirectory;
}

void CheckpointKeeper::watch(RankProcess* live) {
    if (m_job->domino) {
        m_job->domino->watch(live);
    }
    connect(live->link(), &agent::AgentLink::rewindStateChanged, this, [this, live] {
        const agent::RewindState& state = live->link()->rewindState();
        if (state.limit == trace::DataLimit::Disk && m_notices.firstTime(QStringLiteral("data log"))) {
            m_notices.say(Severity::Warning,
                          tr("Rank %1 %2.").arg(rankText(live->rank()), state.explain(state.limit)),
                          tr("The job goes on. Going back will re-execute it."));
        }
        if (state.limit == trace::DataLimit::Gpu && !std::exchange(m_saidGpu, true)) {
            m_notices.say(Severity::Warning,
                          tr("Rank %1 %2.").arg(rankText(live->rank()), state.explain(state.limit)),
                          tr("Its message data is not logged, and it takes no checkpoints. Going back will "
                             "re-execute the job. To search the past, run the program's CPU back end. "
                             "If it uses no GPU, pass `--env STOPLINE_USES_GPU=0`."));
        }
        if (!state.forkHazard.isEmpty() && m_notices.firstTime(state.forkHazard)) {
            m_notices.say(
                Severity::Info,
                tr("Rank %1 %2, so a shadow replay takes its checkpoints.")
                    .arg(rankText(live->rank()), state.forkHazard),
                tr("The shadow repeats the rank's computation. `--rewind rerun` avoids that cost."));
        }
        if (!state.shadowFailure.isEmpty() && m_notices.firstTime(QStringLiteral("shadow failure"))) {
            m_notices.say(Severity::Warning,
                          tr("The shadow has stopped taking checkpoints: rank %1 %2.")
                              .arg(rankText(live->rank()), state.shadowFailure),
                          tr("Going back to a later place may need a re-execution."));
        }
        if (!state.alone.difference.isEmpty() && m_notices.firstTime(state.alone.difference)) {
            m_notices.say(Severity::Warning, StoredRank::differenceText(live->rank(), state.alone));
        }
        const bool hasNextSpan = state.alone.ended == trace::PastEnd::Present && goesOnInHistory(*live);
        if (state.alone.ended != trace::PastEnd::None && !hasNextSpan &&
            m_notices.firstTime(state.alone.why)) {
            m_notices.say(Severity::Warning, state.alone.endText(rankText(live->rank())));
        }
        if (!m_changed.isActive()) {
            m_changed.start(kIdleMs);
        }
    });
}

bool CheckpointKeeper::goesOnInHistory(const RankProcess& live) const {
    constexpr std::uint64_t kEventsAfterLog = 2; // the log has no MPI_Finalize
    const RestoredRanks* restored = RestoredRanks::of(m_recording.execution().spec);
    const std::optional<LoneRank> events =
        restored != nullptr && restored->hasHistory() ? restored->eventsOf(live.rank()) : std::nullopt;
    return events &&
           events->last.value() + kEventsAfterLog < m_recording.timeline().lastEvent(live.rank()).value();
}

void CheckpointKeeper::warnOfDifferences() {
    QVector<RankId> fresh;
    for (const RankProcess* rank : m_ranks.inPast() ? m_ranks.processes() : std::vector<RankProcess*>()) {
        const QString text = differenceText(rank->view());
        if (!text.isEmpty() && m_notices.firstTime(rankText(rank->rank()) + text)) {
            fresh << rank->rank();
        }
    }
    if (fresh.isEmpty()) {
        return;
    }
    const RankId first = fresh.takeAt(std::max<qsizetype>(fresh.indexOf(m_focus.shown()), 0));
    const auto exact =
        m_ranks.current(first)->view().build == 0 ? m_pasts.nearestExactEvent(first) : std::nullopt;
    const SourceLocation location = m_trust->ofPast(first).location;
    const QString line = location.known() ? tr(" (%1)").arg(lineText(location)) : QString();
    m_notices.say(Severity::Warning,
                  tr("Rank %1 %2.%3")
                      .arg(rankText(first), differenceText(m_ranks.current(first)->view()) + line,
                           fresh.isEmpty() ? QString() : tr(" So may %1.").arg(rankListText(fresh))),
                  exact ? tr("Its nearest exact place is event %1 (`go exact`).").arg(exact->value())
                        : QString());
}

/// Starts the gdbs for past processes, and shadow replays that lay checkpoints just before the ranks' places.
/// A new stopline in the past comes first, because the user is about to go there.
void CheckpointKeeper::prepareRewind() {
    if (m_rewind.state() != RewindControl::State::Idle || !m_pasts.whyUnusable().isEmpty()) {
        return;
    }
    const std::optional<Line> line =
        std::exchange(m_stoplineIsNew, false) ? m_stopline.stopline() : std::nullopt;
    const bool stopIsNew = std::exchange(m_stopIsNew, false);
    for (const RankProcess* rank : m_ranks.processes()) {
        if ((rank->stopped() || m_ranks.retired()) &&
            (m_ranks.count() <= PastProcesses::kMostRanksWithGdb || rank->rank() == m_focus.shown())) {
            agent::AgentLink* link = m_ranks.live(rank->rank())->link();
            link->requestRewind(agent::commands::WarmUpGdb());
            if (!m_job->domino) {
                const auto index = std::size_t(rank->rank().value());
                const bool toLine = line && index < line->cut.size() &&
                                    line->cut[index] < m_ranks.live(rank->rank())->view().place;
                const Place place = toLine ? line->cut[index] : rank->view().place;
                link->requestRewind(agent::commands::PlanShadow{.event = place.event.value()});
            }
        } else if (stopIsNew && (rank->stopped() || m_ranks.retired()) && !m_job->domino) {
            if (agent::AgentLink* link = m_ranks.live(rank->rank())->link();
                !link->rewindState().checkpoints.empty()) {
                link->requestRewind(agent::commands::PlanShadow{.onlyForLongGaps = true});
            }
        }
    }
}

Task<> CheckpointKeeper::refresh() {
    Future<> refreshed;
    readAndPrune(refreshed.handler());
    co_await refreshed;
    co_return Unit{};
}

void CheckpointKeeper::readAndPrune(const std::function<void()>& done) {
    m_follower.refresh([this, done] {
        if (m_job->domino) {
            m_job->domino->prune([this, done] { m_follower.refresh(done); });
        } else {
            done();
        }
    });
}

/// Pruning looks at all messages so far, so it comes less often as they grow in number.
void CheckpointKeeper::pruneAndWait() {
    constexpr quint64 kEventsPerMs = 200;
    if (!m_job->domino || m_ranks.job() == nullptr) {
        return;
    }
    quint64 events = 0;
    for (const RankProcess* live : m_ranks.liveProcesses()) {
        events += live->link()->status().event.value();
    }
    if (m_rewind.state() == RewindControl::State::Idle &&
        std::exchange(m_job->prunedEvents, events) != events) {
        readAndPrune([] {});
    }
    m_prune.start(kPruneMs + int(events / kEventsPerMs));
}

namespace {

std::vector<EventIndex> checkpointEventsOf(const RankProcess& live) {
    std::set<EventIndex> events;
    for (const trace::CheckpointInfo& one : live.link()->rewindState().checkpoints) {
        events.emplace(one.event);
    }
    return {events.begin(), events.end()};
}

} // namespace

std::vector<EventIndex> CheckpointKeeper::checkpointEvents(RankId rank) const {
    const RankProcess* live = m_ranks.live(rank);
    return live != nullptr && m_pasts.whyUnusable().isEmpty() ? checkpointEventsOf(*live)
                                                              : std::vector<EventIndex>();
}

std::map<RankId, std::vector<EventIndex>> CheckpointKeeper::checkpointEventsByRank() const {
    std::map<RankId, std::vector<EventIndex>> events;
    if (m_pasts.whyUnusable().isEmpty()) {
        for (const RankProcess* live : m_ranks.liveProcesses()) {
            events[live->rank()] = checkpointEventsOf(*live);
        }
    }
    return events;
}

std::optional<Place> CheckpointKeeper::logEnd(RankId rank) const {
    const RankProcess* live = m_ranks.live(rank);
    return live != nullptr ? std::optional(live->view().place) : std::nullopt;
}

std::optional<DominoShare> CheckpointKeeper::domino() const {
    if (!m_job->domino) {
        return std::nullopt;
    }
    const DominoLog::Counts kept = m_job->domino->kept();
    const DominoLog::Counts all = m_job->domino->received();
    return DominoShare{{kept.messages, kept.bytes}, {all.messages, all.bytes}};
}

QString CheckpointKeeper::summary(RankId rank) const {
    const RankProcess* live = m_ranks.live(rank);
    if (const QString why = m_pasts.whyNoHistory(); !why.isEmpty() || live == nullptr) {
        return tr("no checkpoints: %1").arg(why.isEmpty() ? tr("the rank has no process") : why);
    }
    const agent::RewindState& state = live->link()->rewindState();
    if (state.checkpoints.empty()) {
        return tr("no checkpoints: rank %1 %2").arg(rankText(rank), state.explain(state.refusal));
    }
    QStringList events;
    for (const EventIndex event : checkpointEvents(rank)) {
        events << QString::number(event.value());
    }
    quint64 memory = state.replayBytes;
    for (const trace::CheckpointInfo& one : state.checkpoints) {
        memory += one.bytes;
    }
    QString text = tr("%1; checkpoints at events %2; memory at most %3 of %4; log %5 of %6")
                       .arg(m_pasts.process(rank) != nullptr ? tr("in the past") : tr("in the present"),
                            events.join(u' '), bytesText(memory), bytesText(state.memoryBudget),
                            bytesText(state.logBytes), bytesText(state.diskBudget));
    if (state.replayBytes != 0) {
        text += tr("; replays take %1 of that memory").arg(bytesText(state.replayBytes));
    }
    if (state.limit != trace::DataLimit::None) {
        text += tr("; the log has ended, because the rank %1").arg(state.explain(state.limit));
    }
    if (!state.forkHazard.isEmpty()) {
        text += tr("; checkpoints from a shadow, because the rank %1").arg(state.forkHazard);
    }
    return text;
}

QStringList CheckpointKeeper::dependenceSet(RankId rank, EventIndex event) const {
    const DominoGraph graph = m_job->domino->graph();
    const CheckpointInterval own = graph.intervalOf(rank.value(), event.value());
    auto intervals = graph.dependences(own).lastSends;
    intervals[own] = std::min(graph.lastEvent(own), m_recording.timeline().lastEvent(rank).value());
    QStringList lines;
    for (const auto& [interval, last] : intervals) {
        lines << tr("rank %1 events %2-%3")
                     .arg(rankText(RankId(interval.rank)))
                     .arg(graph.firstEvent(interval))
                     .arg(last);
    }
    return lines;
}

} // namespace stopline::replay
