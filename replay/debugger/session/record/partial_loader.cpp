#include "replay/debugger/session/record/partial_loader.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/tasks/callback_task.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/timeline_reload.h"
#include "replay/model/recording/history_share.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

namespace {

/// A job with more events loads only the last ones. Decoding takes about a second for each 6 million.
std::uint64_t mostEventsOfFullLoad(int ranks) {
    constexpr int kFewRanks = 64;
    return ranks <= kFewRanks ? 64'000'000 : 8'000'000;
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
    : m_events(core.events), m_ranks(core.ranks), m_pasts(core.pasts), m_recording(recording),
      m_selection(selection) {
    m_quiet.setSingleShot(true);
    connect(&m_quiet, &QTimer::timeout, this, [this] {
        m_range = 0;
        m_wantsAll = false;
        start({});
    });
    connect(&core.job, &JobScope::renewed, this, &PartialLoader::abandon);
    connect(&core.job, &JobScope::begun, this, &PartialLoader::beginJob);
}

PartialLoader::~PartialLoader() = default;

void PartialLoader::beginJob(const JobStart& how) {
    abandon();
    bool isForced = false;
    m_forcedEvents =
        std::uint64_t(std::max(0, qEnvironmentVariableIntValue("STOPLINE_RECENT_EVENTS", &isForced)));
    // A replay is compared event by event, and domino logging prunes by all messages. A smaller trace buffer
    // would overwrite events that a full load keeps.
    const quint64 keep = m_recording.execution().spec.keepBytes;
    const bool mayLoseEvents = keep != 0 && keep < trace::kDefaultBlockBytes;
    if (!m_isAllowed || how.replay || m_pasts.settings().domino || mayLoseEvents) {
        return;
    }
    // The links of a job that may start partial loads keep their blocks, which no limit on memory covers.
    const auto isBelow = [](quint64 limit, quint64 usual) { return limit != 0 && limit < usual; };
    const bool savesMemory = isBelow(m_recording.historyEvents(), kDefaultHistoryEvents) ||
                             isBelow(m_recording.historyBytes(), trace::kDefaultBlockBytes);
    if (m_forcedEvents != 0) {
        m_mode = Mode::Recent;
    } else if (!isForced && !savesMemory) {
        m_mode = Mode::Small;
    }
}

void PartialLoader::abandon() {
    const bool wasBusy = isBusy();
    m_reload.reset();
    m_quiet.stop();
    m_mode = Mode::Whole;
    m_reported = m_range = 0;
    m_wantsAll = m_isEnding = m_hasExcerpts = false;
    m_serials.clear();
    m_recording.edit().setPartial(false);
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
    connect(rank->link(), &agent::AgentLink::statusChanged, this,
            [this, rank](const agent::RankStatus& before, const agent::RankStatus& now) {
                if (m_ranks.live(rank->rank()) == rank) {
                    onProgress(before, now);
                }
            });
    connect(rank->link(), &agent::AgentLink::closed, this, [this, rank] {
        if (m_ranks.live(rank->rank()) == rank) {
            onRankGone();
        }
    });
}

void PartialLoader::onProgress(const agent::RankStatus& before, const agent::RankStatus& now) {
    m_reported += std::max(now.event, before.event).value() - before.event.value();
    if (now.ended) {
        onRankGone();
    }
    const std::uint64_t limit = mostEventsOfFullLoad(m_ranks.count());
    if (m_mode != Mode::Small || m_reported <= limit) {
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

/// The agents leave with the job, so their events are fetched now.
void PartialLoader::onRankGone() {
    if (std::exchange(m_isEnding, true)) {
        return;
    }
    if (m_mode == Mode::Recent) {
        startAll();
    }
    m_mode = Mode::Whole;
}

std::uint64_t PartialLoader::recentEvents() const {
    constexpr std::uint64_t kOfAllRanks = 2'000'000;
    constexpr std::uint64_t kFewest = 256;
    constexpr std::uint64_t kMost = 65'536;
    if (m_forcedEvents != 0) {
        return std::max<std::uint64_t>(m_forcedEvents, 2);
    }
    return std::clamp(kOfAllRanks / std::uint64_t(std::max(m_ranks.count(), 1)), kFewest, kMost);
}

std::uint64_t PartialLoader::loadedEvents(RankId rank) const {
    return m_recording.timeline().lastEvent(rank).value() + 1 -
           m_recording.timeline().firstEvent(rank).value();
}

std::vector<std::uint64_t> PartialLoader::reportedEvents() const {
    std::vector<std::uint64_t> events;
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        events.push_back(
            std::max(rank->link()->status().event, m_recording.timeline().lastEvent(rank->rank())).value());
    }
    return events;
}

bool PartialLoader::admits(const RankProcess& rank) {
    const auto loaded = m_serials.find(rank.rank());
    const bool continues = rank.link()->traceSerial() == (loaded != m_serials.end() ? loaded->second : 0);
    if (!continues && m_reload == nullptr) {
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
    return !isBusy();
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
    const std::vector<std::uint64_t> events = reportedEvents();
    const std::uint64_t share = historyShare(events, m_recording.historyEvents());
    const bool allFit = share == std::numeric_limits<std::uint64_t>::max();
    // Beyond its share, a full load would have dropped a rank's events.
    const std::uint64_t next = allFit ? 0 : std::max(share, recentEvents());
    const std::uint64_t later = allFit || m_isEnding ? next : recentEvents();
    const std::vector<RankProcess*> live = m_ranks.liveProcesses();
    for (const RankProcess* rank : live) {
        rank->link()->limitTrace(next, later);
    }
    m_wantsAll = true;
    start(live);
}

void PartialLoader::cancel() {
    if (m_reload == nullptr || m_isEnding || m_mode != Mode::Recent || (m_range == 0 && !m_wantsAll)) {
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

void PartialLoader::start(const std::vector<RankProcess*>& fetched) {
    STOPLINE_LOG("load: reading anew, with ", fetched.size(), " ranks to fetch");
    m_quiet.stop();
    m_hasExcerpts = true;
    m_reload = std::make_unique<TimelineReload>(m_recording.get().emptyCopy(), m_ranks.liveProcesses(),
                                                fetched, [this] { finish(); });
}

void PartialLoader::finish() {
    TimelineReload* reload = m_reload.release();
    reload->deleteLater(); // It is calling this function, and will own the former timeline.
    m_serials = reload->serials();
    m_hasExcerpts = std::ranges::any_of(
        m_ranks.liveProcesses(), [](const RankProcess* rank) { return rank->link()->isTraceLimited(); });
    if (m_wantsAll && !m_hasExcerpts) {
        m_mode = Mode::Whole;
    }
    Recording& loaded = reload->recording();
    loaded.setPartial(m_mode == Mode::Recent && !m_wantsAll && loaded.timeline().startsLate().has_value());
    m_recording.edit().exchangeEvents(loaded);
    STOPLINE_LOG("load: rank 0 starts at event ", m_recording.timeline().firstEvent(RankId(0)).value());
    m_selection.carryOver(loaded.timeline());
    m_isReplacing = true;
    emit m_events.timelineReplaced();
    m_isReplacing = false;
    emit m_events.timelineChanged();
    emit m_events.stoplineChanged();
    emit m_events.verbsChanged();
    emit idle();
    tellWaiters(true);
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
