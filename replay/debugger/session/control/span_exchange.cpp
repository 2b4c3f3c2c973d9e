#include "replay/debugger/session/control/span_exchange.h"

#include "replay/debugger/job/stored/selected_ranks.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/stop_system.h"

namespace stopline::replay {

SpanExchange::SpanExchange(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                           RewindOperation& operation)
    : m_core(core), m_record(record), m_stops(stops), m_jobs(jobs), m_operation(operation) {
    core.rewind.follow(m_restoration);
}

void SpanExchange::reset(const SpanPointer& ofFile, const RestoreBudget& budget) {
    m_budget = budget;
    m_current.clear();
    for (const LoneRank& one : ofFile ? m_core.ranks.loneRanks() : std::vector<LoneRank>()) {
        m_current[one.rank] = ofFile;
    }
}

bool SpanExchange::hasJob() const {
    const Job* job = m_core.ranks.job();
    return job != nullptr && !job->over() && !job->retired() && !job->killed();
}

SpanPointer SpanExchange::current(RankId rank) const {
    const auto found = m_current.find(rank);
    const bool isRestored = hasJob() && m_core.ranks.isLone(rank) && m_core.ranks.live(rank) != nullptr;
    return isRestored && found != m_current.end() ? found->second : nullptr;
}

Task<> SpanExchange::apply(std::vector<Assignment> wanted) {
    const auto isUnchanged = [this](const Assignment& one) { return current(one.first) == one.second; };
    if (wanted.size() == m_core.ranks.loneRanks().size() && std::ranges::all_of(wanted, isUnchanged)) {
        co_return Unit{};
    }
    const bool joins = hasJob();
    if (joins && !m_stops.views.allStopped()) {
        co_return failure(tr("ranks are running; pause them first"));
    }
    std::vector<std::shared_ptr<const RankImages>> images;
    images.reserve(wanted.size());
    for (const auto& [rank, span] : wanted) {
        images.push_back(span->ranks.at(rank));
    }
    const LoadedRecording& loaded = *m_record.opener.file();
    const RestoredRanks::Origin origin{
        .path = loaded.path,
        .file = loaded.file,
        .kept = m_record.opener.kept(),
        .budget = m_budget,
        .previous = joins ? RestoredRanks::of(m_record.recording.execution().spec) : nullptr};
    const std::shared_ptr<const RestoredRanks> ranks = co_await RestoredRanks::ofHistory(origin, images);

    std::map<RankId, SpanPointer> spans;
    std::set<RankId> arriving;
    for (const Assignment& one : wanted) {
        if (!ranks->eventsOf(one.first)) {
            continue;
        }
        spans.insert(one);
        // A rank whose restoration was cancelled has a process, but no span.
        if (!isUnchanged(one)) {
            arriving.insert(one.first);
        }
    }
    install(ranks, arriving);
    std::erase_if(m_current, [&](const auto& one) {
        return !spans.contains(one.first) || arriving.contains(one.first);
    });
    if (arriving.empty()) {
        co_return Unit{};
    }
    m_restoration.expect(m_record.recording.get(), arriving);
    Future<Status> arrival = m_operation.moveAsStep(joins ? &m_restoration : nullptr, m_jobs.savedEnds());
    const Status arrived = co_await arrival;
    if (arrived) {
        m_current = spans;
    } else if (hasJob()) { // a rank whose agent has failed is no longer among the lone ranks
        m_core.ranks.job()->changeLoneRanks(m_record.recording.execution().spec.alone);
    }
    for (const RankId rank : arriving) {
        emit replaced(rank);
    }
    emit m_core.events.ranksChanged();
    co_return arrived;
}

void SpanExchange::install(const std::shared_ptr<const RestoredRanks>& ranks,
                           const std::set<RankId>& arriving) {
    const std::vector<Target> places = m_stops.planner.present();
    std::vector<RankView> views = m_core.ranks.lastViews();
    std::vector<LoneRank> staying;
    for (const LoneRank& one : m_core.ranks.loneRanks()) {
        if (ranks->eventsOf(one.rank) && !arriving.contains(one.rank)) {
            staying.push_back(one);
        } else if (hasJob() && m_core.ranks.live(one.rank) != nullptr) {
            m_stops.planner.park(one.rank, places.at(std::size_t(one.rank.value())));
            m_core.ranks.returnToLive(one.rank);
            views.at(std::size_t(one.rank.value())) = RankView();
        }
    }
    m_core.ranks.setLastViews(std::move(views));
    m_core.ranks.setLoneRanks(ranks->members());
    if (m_record.opener.opened() != nullptr) {
        m_jobs.importer().setStoredRanks(ranks);
        return;
    }
    m_record.recording.execution().spec = ranks->launch();
    if (hasJob()) {
        m_core.ranks.job()->changeLoneRanks(std::make_shared<SelectedRanks>(ranks, staying));
        m_core.ranks.job()->changeLoneRanks(ranks);
        emit m_core.events.ranksChanged();
    }
}

} // namespace stopline::replay
