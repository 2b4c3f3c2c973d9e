#include "replay/debugger/session/record/partial_loader.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/tasks/callback_task.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/timeline_reload.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/history_share.h"
#include "replay/model/recording/load_range.h"
#include "tracelib/reader/event_count.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

namespace {

bool isFullTraceAhead(const agent::AgentLink& link) {
    return trace::eventCountOf(link.fullTrace()) > trace::eventCountOf(link.image());
}

PartialLoader::Done asStatusOfLoad(const ResultHandler<Unit>& done) {
    return [done](bool isLoaded) {
        done(isLoaded
                 ? Status(Unit{})
                 : Status(Error{ErrorCode::Cancelled, QObject::tr("the earlier events were not loaded")}));
    };
}

} // namespace

PartialLoader::PartialLoader(Core& core, CurrentRecording& recording, StoplineSelection& selection)
    : m_events(core.events), m_notices(core.notices), m_ranks(core.ranks), m_pasts(core.pasts),
      m_recording(recording), m_selection(selection) {
    m_quiet.setSingleShot(true);
    connect(&m_quiet, &QTimer::timeout, this, &PartialLoader::onQuiet);
    connect(&core.job, &JobScope::renewed, this, &PartialLoader::abandon);
    connect(&core.job, &JobScope::begun, this, &PartialLoader::beginJob);
    connect(&m_events, &SessionEvents::timelineReplaced, this, [this] {
        if (!m_kept.empty() && !m_recording.timeline().isPartial()) { // Another run is on show.
            abandon();
        }
    });
}

PartialLoader::~PartialLoader() = default;

void PartialLoader::beginJob(const JobStart& how) {
    abandon();
    const std::optional<std::uint64_t> limit = mostEventsOfFullLoad(m_ranks.count());
    // A replay is compared event by event, and domino logging prunes by all messages. A smaller trace buffer
    // would overwrite events that a full load keeps.
    const quint64 keep = m_recording.execution().spec.keepBytes;
    const bool mayLoseEvents = keep != 0 && keep < trace::kDefaultBlockBytes;
    if (!m_isAllowed || !limit || how.replay || m_pasts.settings().domino || mayLoseEvents) {
        return;
    }
    // The links of a job that may start partial loads keep their blocks, which no limit on memory covers.
    const auto isBelow = [](quint64 most, quint64 usual) { return most != 0 && most < usual; };
    const bool savesMemory = isBelow(m_recording.historyEvents(), kDefaultHistoryEvents) ||
                             isBelow(m_recording.historyBytes(), trace::kDefaultBlockBytes);
    if (*limit == 0) {
        m_mode = Mode::Recent;
    } else if (!savesMemory) {
        m_mode = Mode::Small;
    }
}

void PartialLoader::abandon() {
    dropLoad();
    m_mode = Mode::Whole;
    m_reported = 0;
    m_isEnding = m_keepsFullTraces = m_hasExcerpts = false;
    m_serials.clear();
    m_keptEnds.clear();
    m_kept.clear();
    m_recording.edit().setPartial(false);
}

void PartialLoader::releaseJob() {
    KeptTraces traces;
    if (m_keepsFullTraces && m_recording.timeline().isPartial()) {
        for (int number = 0; number < m_recording.timeline().rankCount(); ++number) {
            const RankProcess* rank = m_ranks.live(RankId(number));
            traces.push_back(std::make_shared<KeptTrace>(rank != nullptr ? rank->link()->fullTrace()
                                                                         : trace::RankImage()));
        }
    }
    abandon();
    useTraces(std::move(traces));
}

void PartialLoader::useTraces(KeptTraces traces) {
    if (traces.empty()) {
        return;
    }
    STOPLINE_ASSERT(!isBusy() && std::ssize(traces) == m_recording.timeline().rankCount(),
                    "the traces are those of the timeline");
    STOPLINE_LOG("load: rank 0 starts at event ", m_recording.timeline().firstEvent(RankId(0)).value(),
                 ", and the earlier events are kept");
    m_kept = std::move(traces);
    m_mode = Mode::Recent;
    m_recording.edit().setPartial(true);
}

void PartialLoader::dropLoad() {
    const bool wasBusy = isBusy();
    m_reload.reset();
    m_quiet.stop();
    m_range = 0;
    m_wantsAll = false;
    if (wasBusy) {
        QMetaObject::invokeMethod(this, &PartialLoader::idle, Qt::QueuedConnection);
    }
    for (Done& done : std::exchange(m_waiters, {})) {
        QMetaObject::invokeMethod(this, std::bind_front(std::move(done), false), Qt::QueuedConnection);
    }
}

void PartialLoader::watch(RankProcess* rank) {
    if (m_mode == Mode::Whole) {
        return;
    }
    if (m_mode == Mode::Recent) {
        rank->link()->limitTrace(recentEvents(), recentEvents());
    }
    if (m_keepsFullTraces) {
        rank->link()->keepFullTrace(0);
    }
    connect(rank->link(), &agent::AgentLink::statusChanged, this,
            [this, rank](const agent::RankStatus& before, const agent::RankStatus& now) {
                if (m_ranks.live(rank->rank()) == rank) {
                    onProgress(before, now);
                }
            });
    connect(rank->link(), &agent::AgentLink::closed, this, [this, rank] {
        if (m_ranks.live(rank->rank()) == rank) {
            onAgentGone(*rank);
        }
    });
}

void PartialLoader::onProgress(const agent::RankStatus& before, const agent::RankStatus& now) {
    m_reported += std::max(now.event, before.event).value() - before.event.value();
    if (now.ended) {
        expectEnd();
    }
    if (m_mode != Mode::Small) {
        return;
    }
    const std::uint64_t limit = mostEventsOfFullLoad(m_ranks.count()).value_or(UINT64_MAX);
    if (m_reported <= limit) {
        return;
    }
    std::uint64_t loaded = 0;
    for (int rank = 0; rank < m_recording.timeline().rankCount(); ++rank) {
        loaded += loadedEvents(RankId(rank));
    }
    if (loaded > limit / 2 || m_keepAll.use_count() > 1) {
        m_mode = Mode::Whole;
        return;
    }
    STOPLINE_LOG("load: stops bring the last ", recentEvents(), " events of each rank");
    m_mode = Mode::Recent;
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        rank->link()->limitTrace(recentEvents(), recentEvents());
    }
}

void PartialLoader::expectEnd() {
    if (std::exchange(m_isEnding, true)) {
        return;
    }
    if (m_mode != Mode::Recent) {
        m_mode = Mode::Whole;
        return;
    }
    STOPLINE_LOG("load: fetching the earlier events without decoding them");
    m_keepsFullTraces = true;
    const std::uint64_t most = eventsOfFullLoad();
    // An agent may leave without answering its rank's last pull. These requests precede the kill.
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        rank->link()->keepFullTrace(most);
        rank->link()->pull([](bool /*ok*/) {});
    }
}

void PartialLoader::onAgentGone(const RankProcess& rank) {
    expectEnd();
    if (isFullTraceAhead(*rank.link())) { // The agent has left in the middle of a pull.
        reloadSoon();
    }
}

std::uint64_t PartialLoader::recentEvents() const {
    return recentEventsOfRank(m_ranks.count());
}

/// Beyond its share, a full load would have dropped a rank's events.
std::uint64_t PartialLoader::eventsOfFullLoad() const {
    const std::uint64_t share = historyShare(reportedEvents(), m_recording.historyEvents());
    return share == std::numeric_limits<std::uint64_t>::max() ? 0 : std::max(share, recentEvents());
}

std::uint64_t PartialLoader::loadedEvents(RankId rank) const {
    return m_recording.timeline().lastEvent(rank).value() + 1 -
           m_recording.timeline().firstEvent(rank).value();
}

std::vector<std::uint64_t> PartialLoader::reportedEvents() const {
    std::vector<std::uint64_t> events;
    for (const auto& trace : m_kept) {
        events.push_back(trace->lastEvent());
    }
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        events.push_back(
            std::max(rank->link()->status().event, m_recording.timeline().lastEvent(rank->rank())).value());
    }
    return events;
}

bool PartialLoader::admits(const RankProcess& rank) {
    const agent::AgentLink& link = *rank.link();
    const auto loaded = m_serials.find(rank.rank());
    const auto kept = m_keptEnds.find(rank.rank());
    if (link.traceSerial() != (loaded != m_serials.end() ? loaded->second : 0) ||
        (kept != m_keptEnds.end() && trace::eventCountOf(link.image()) > kept->second) ||
        (kept == m_keptEnds.end() && !link.connected() && isFullTraceAhead(link))) {
        reloadSoon();
    }
    return !isBusy();
}

void PartialLoader::reloadSoon() {
    if (m_reload != nullptr) {
        return;
    }
    constexpr int kRanksPerMs = 64;
    constexpr int kMostRenewals = 40;
    const int quietMs = m_ranks.count() / kRanksPerMs;
    if (!m_quiet.isActive()) {
        m_latestLoad.setRemainingTime(qint64{kMostRenewals} * quietMs);
    }
    if (!m_quiet.isActive() || !m_latestLoad.hasExpired()) {
        m_quiet.start(quietMs);
    }
}

/// An excerpt that comes after the load has begun would cause another one.
void PartialLoader::onQuiet() {
    const auto isPulling = [](const RankProcess* rank) { return rank->link()->isPulling(); };
    if (!m_latestLoad.hasExpired() && std::ranges::any_of(m_ranks.liveProcesses(), isPulling)) {
        m_quiet.start();
        return;
    }
    m_range = 0;
    m_wantsAll = false;
    start({});
}

void PartialLoader::loadEarlier(Done done) {
    if (!isBusy() && !m_recording.timeline().isPartial()) {
        done(true);
        return;
    }
    m_waiters.push_back(std::move(done));
    if (isBusy()) {
        return;
    }
    constexpr std::uint64_t kGrowth = 4;
    m_range = kGrowth * std::max(m_range, recentEvents());
    const std::vector<std::uint64_t> events = reportedEvents();
    const auto isCovered = [this](std::uint64_t count) { return count <= m_range; };
    if (std::ranges::all_of(events, isCovered) ||
        m_range >= historyShare(events, m_recording.historyEvents())) {
        startAll();
        return;
    }
    std::vector<RankProcess*> fetched = m_ranks.liveProcesses();
    std::erase_if(fetched, [this](const RankProcess* rank) {
        return m_recording.timeline().firstEvent(rank->rank()).value() == 1 ||
               loadedEvents(rank->rank()) >= m_range;
    });
    for (const RankProcess* rank : fetched) {
        rank->link()->limitTrace(m_range, recentEvents());
    }
    m_wantsAll = false;
    start(fetched);
}

void PartialLoader::loadAll(Done done) {
    const bool isUnderWay = m_wantsAll && m_reload != nullptr;
    const bool hasAll = m_mode != Mode::Recent || (m_wantsAll && !isBusy());
    if (hasAll && !isBusy()) {
        done(true);
        return;
    }
    m_waiters.push_back(std::move(done));
    if (!isUnderWay && !hasAll) {
        startAll();
    }
}

void PartialLoader::startAll() {
    const std::uint64_t next = eventsOfFullLoad();
    const std::uint64_t later = next == 0 ? 0 : recentEvents();
    const std::vector<RankProcess*> live = m_ranks.liveProcesses();
    for (const RankProcess* rank : live) {
        rank->link()->limitTrace(next, later);
    }
    m_wantsAll = true;
    start(live);
}

void PartialLoader::cancel() {
    if (m_reload == nullptr || m_mode != Mode::Recent || (m_range == 0 && !m_wantsAll)) {
        return;
    }
    if (!m_kept.empty()) {
        dropLoad();
        return;
    }
    // Some links may have the larger range already.
    const std::vector<RankProcess*> live = m_ranks.liveProcesses();
    for (const RankProcess* rank : live) {
        rank->link()->limitTrace(std::max(recentEvents(), loadedEvents(rank->rank())), recentEvents());
    }
    m_range = 0;
    m_wantsAll = false;
    start(live);
    tellWaiters(false);
}

void PartialLoader::leaveEvents() {
    cancel();
    m_isEnding = true;
}

/// Counting the calls before a range takes long, so a link's own excerpt is used while it suffices.
std::vector<KeptRange> PartialLoader::keptRanges() const {
    std::vector<KeptRange> ranges;
    const auto add = [&](RankId rank, std::shared_ptr<const KeptTrace> trace) {
        const std::uint64_t events = std::max({m_range, recentEvents(), loadedEvents(rank)});
        ranges.push_back({.rank = rank, .trace = std::move(trace), .events = m_wantsAll ? 0 : events});
    };
    for (std::size_t i = 0; i < m_kept.size(); ++i) {
        add(RankId(std::int32_t(i)), m_kept[i]);
    }
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        const agent::AgentLink& link = *rank->link();
        if (!link.connected() &&
            (m_wantsAll || m_range != 0 || hasReadKeptTrace(rank->rank()) || isFullTraceAhead(link))) {
            add(rank->rank(), std::make_shared<KeptTrace>(link.fullTrace()));
        }
    }
    return ranges;
}

void PartialLoader::start(const std::vector<RankProcess*>& fetched) {
    STOPLINE_LOG("load: reading anew, with ", fetched.size(), " ranks to fetch");
    m_quiet.stop();
    m_hasExcerpts = true;
    m_reload = std::make_unique<TimelineReload>(
        m_recording.get().emptyCopy(), m_ranks.liveProcesses(), fetched, [this] { return keptRanges(); },
        [this] { finish(); });
}

QString PartialLoader::whyIncomplete(TimelineReload& reload) const {
    if (!reload.error().isEmpty()) {
        return reload.error();
    }
    for (RankId rank(0); rank.value() < std::ssize(m_kept); rank = RankId(rank.value() + 1)) {
        const EventIndex last = reload.recording().timeline().lastEvent(rank);
        if (last < m_recording.timeline().lastEvent(rank)) {
            return tr("the trace of rank %1 is damaged after event %2").arg(rankText(rank)).arg(last.value());
        }
    }
    return {};
}

void PartialLoader::finish() {
    TimelineReload* reload = m_reload.release();
    reload->deleteLater(); // It is calling this function, and will own the former timeline.
    m_serials = reload->serials();
    m_keptEnds = reload->keptEnds();
    m_hasExcerpts = std::ranges::any_of(
        m_ranks.liveProcesses(), [](const RankProcess* rank) { return rank->link()->isTraceLimited(); });
    const QString failure = whyIncomplete(*reload);
    if ((m_wantsAll && !m_hasExcerpts) || !failure.isEmpty()) {
        m_mode = Mode::Whole;
    }
    Recording& loaded = reload->recording();
    if (failure.isEmpty()) {
        m_recording.edit().exchangeEvents(loaded);
    } else {
        m_notices.say(Severity::Warning, tr("The earlier events cannot be loaded: %1.").arg(failure),
                      tr("They now count as dropped."));
    }
    const Timeline& timeline = m_recording.timeline();
    m_recording.edit().setPartial(m_mode == Mode::Recent && !m_wantsAll && timeline.startsLate().has_value());
    STOPLINE_LOG("load: rank 0 starts at event ", timeline.firstEvent(RankId(0)).value());
    if (!m_kept.empty() && !timeline.isPartial()) {
        m_kept.clear();
        m_mode = Mode::Whole;
        emit keptEventsLoaded();
    }
    m_selection.carryOver(failure.isEmpty() ? loaded.timeline() : timeline);
    m_isReplacing = true;
    emit m_events.timelineReplaced();
    m_isReplacing = false;
    emit m_events.timelineChanged();
    emit m_events.stoplineChanged();
    emit m_events.verbsChanged();
    emit idle();
    tellWaiters(failure.isEmpty());
}

void PartialLoader::tellWaiters(bool isLoaded) {
    for (const Done& done : std::exchange(m_waiters, {})) {
        done(isLoaded);
    }
}

Task<> PartialLoader::loadEarlier() {
    return fromCallback<Unit>([this](const ResultHandler<Unit>& done) { loadEarlier(asStatusOfLoad(done)); });
}

Task<> PartialLoader::loadAll() {
    return fromCallback<Unit>([this](const ResultHandler<Unit>& done) { loadAll(asStatusOfLoad(done)); });
}

} // namespace stopline::replay
