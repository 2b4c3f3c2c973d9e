#include "replay/debugger/session/search/values/past_value_search.h"

#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/control/history_past.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

PastValueSearch::PastValueSearch(Core& core, RecordSystem& record, StopSystem& stops, SearchOperation& search)
    : m_signals(core.events), m_recording(record.recording), m_search(search),
      m_lastValues(core.ranks, search, stops.inspector), m_collector(core.ranks, search),
      m_scans(core, record.recording, stops, search) {
    connect(&core.job, &JobScope::renewed, this, [this] {
        m_scan.cancel();
        // The first ranks of a history come with a new job, which shows the same run.
        if (m_search.history() != nullptr && m_search.history()->recording() == m_historyOfValues) {
            return;
        }
        m_values = {};
        emit m_signals.pastValuesChanged();
    });
    connect(&search, &SearchOperation::finished, this, [this](bool ok) {
        if (std::exchange(m_searching, false)) {
            m_result = m_search.result();
        }
        if (const auto destination = std::exchange(m_destination, {}); destination && ok) {
            m_values.current = destination;
            emit m_signals.pastValuesChanged();
        }
    });
}

Status PastValueSearch::start(const VisitQuery& query) {
    m_scan.cancel();
    const bool wasSearching = std::exchange(m_searching, true);
    Status begun = m_search.begin(query.untilTrue ? Verb::When : Verb::Values, searchAll(query));
    if (!begun) {
        m_searching = wasSearching;
    }
    return begun;
}

Status PastValueSearch::scan(const VisitQuery& query) {
    if (!m_search.whyNot().isEmpty()) {
        return start(query); // it runs a job without checkpoints again, or refuses
    }
    m_scan.cancel();
    m_scan.start(m_scans.supervise(collect(query)), [this](const Status& status) {
        m_result = status;
        emit m_signals.pastValuesChanged();
    });
    return Unit{};
}

void PastValueSearch::adopt(PastValues rows) {
    if (!searching()) {
        m_values = std::move(rows);
        m_historyOfValues = m_search.history() != nullptr ? m_search.history()->recording() : QString();
        emit m_signals.pastValuesChanged();
    }
}

Task<> PastValueSearch::collect(VisitQuery query) {
    m_values = {std::move(query)};
    const std::function<void()> changed = [this] { emit m_signals.pastValuesChanged(); };
    co_await m_collector.collectInto(m_values, changed);
    const auto failed =
        std::ranges::find_if(m_values.ranks, [](const RankVisits& one) { return !one.summary; });
    const bool hasResults = std::ranges::any_of(
        m_values.ranks, [](const RankVisits& one) { return one.summary || !one.visits.empty(); });
    std::map<std::string, QVector<int>> doubts;
    for (const RankVisits& rank : m_values.ranks) {
        for (const std::string& doubt : rank.doubts) {
            doubts[doubt] << rank.rank.value();
        }
    }
    for (const auto& [doubt, ranks] : doubts) {
        m_values.notes
            << (ranks.size() == 1
                    ? rankSentence(RankId(ranks.first()), doubt)
                    : tr("each of the ranks %1 %2").arg(rankSetText(ranks), QString::fromStdString(doubt)));
    }
    m_values.notes << notesOnGaps(m_scans.coverage(m_values.query.rangesOfRanks()));
    emit m_signals.pastValuesChanged();
    if (failed != m_values.ranks.end() && !hasResults) {
        co_return failure(failed->error);
    }
    co_return Unit{};
}

Task<Destinations> PastValueSearch::searchAll(VisitQuery query) {
    Task<> collecting = collect(std::move(query));
    co_await collecting;
    if (!m_values.query.untilTrue) {
        co_return Destinations();
    }
    const RankVisits* first = causallyFirst();
    if (first == nullptr) {
        const auto failed =
            std::ranges::find_if(m_values.ranks, [](const RankVisits& one) { return !one.summary; });
        co_return failure(failed != m_values.ranks.end()
                              ? failed->error
                              : tr("the condition held at no past visit of that line"));
    }
    m_destination = {first->rank, 0};
    co_return targetsOfVisit(*first, 0);
}

/// The lowest rank whose visit no other rank's visit happened before.
const RankVisits* PastValueSearch::causallyFirst() const {
    const Timeline& timeline = m_recording.timeline();
    const RankVisits* first = nullptr;
    const auto precedes = [&timeline](const RankVisits& one, const RankVisits& other) {
        const auto call = timeline.callAt(other.rank, EventIndex(other.visits.front().event));
        if (!call || timeline.call(*call).end.value() == 0) {
            return false;
        }
        const Line past = timeline.pastFrontier({*call, true});
        return past.cut.at(std::size_t(one.rank.value())).event.value() > one.visits.front().event;
    };
    // Each change goes to a strictly earlier visit, and nothing that was passed over precedes that one.
    for (const RankVisits& rank : m_values.ranks) {
        if (!rank.visits.empty() && (first == nullptr || precedes(rank, *first))) {
            first = &rank;
        }
    }
    return first;
}

Status PastValueSearch::goTo(RankId rank, std::size_t index) {
    const auto found = std::ranges::find(m_values.ranks, rank, &RankVisits::rank);
    if (found == m_values.ranks.end() || index >= found->visits.size()) {
        return Error{ErrorCode::Unavailable, rankSentence(rank, "has no such visit")};
    }
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    const Destinations targets = targetsOfVisit(*found, index);
    m_destination = {rank, index};
    Status begun = m_search.beginMove(targets);
    if (!begun) {
        m_destination.reset();
    }
    return begun;
}

Destinations PastValueSearch::targetsOfVisit(const RankVisits& own, std::size_t index) const {
    const seek::Visit& visit = own.visits[index];
    const int line = own.summary ? own.summary->line : 0;
    if (index < own.moments.size() && !own.moments[index].places.empty()) {
        return targetsOfSpots(own.moments[index].places);
    }
    return Destinations{
        {own.rank, m_search.targetOf({visit.moment, visit.event, visit.pc, {}, line}, StopWhy::Step)}};
}

Destinations PastValueSearch::targetsOfSpots(const std::map<RankId, seek::Spot>& places) const {
    Destinations targets;
    for (const auto& [rank, spot] : places) {
        targets[rank] = m_search.targetOf(spot, StopWhy::Step);
    }
    return targets;
}

Status PastValueSearch::goToSpots(const std::map<RankId, seek::Spot>& places) {
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Go, finishedTask(targetsOfSpots(places)));
}

Status PastValueSearch::goToLines(const std::map<RankId, LineDestination>& destinations) {
    if (const QString why = m_search.whyNot(); !why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return m_search.begin(Verb::Go, findLines(destinations));
}

Task<Destinations> PastValueSearch::findLines(std::map<RankId, LineDestination> destinations) {
    Destinations targets;
    std::vector<Task<>> searches;
    searches.reserve(destinations.size());
    for (const auto& [rank, destination] : destinations) {
        searches.push_back(findLine(rank, destination, targets[rank]));
    }
    co_await runAll(searches);
    co_return targets;
}

Task<> PastValueSearch::findLine(RankId rank, LineDestination destination, Target& target) {
    target = Target{destination.otherwise, {}};
    for (const seek::ScanRange& range : destination.ranges) {
        VisitQuery query{.expression = QStringLiteral("1"),
                         .file = destination.file,
                         .line = destination.line,
                         .ranks = {rank},
                         .untilTrue = true};
        query.ranges[rank] = range;
        const PastValues found = co_await m_collector.collect(query);
        if (const std::vector<seek::Visit>& visits = found.ranks.front().visits; !visits.empty()) {
            const seek::Visit& visit = visits.front();
            target =
                m_search.targetOf({visit.moment, visit.event, visit.pc, {}, destination.line}, StopWhy::Step);
            co_return Unit{};
        }
    }
    const std::optional<Target> live = m_search.liveStopAt(rank, destination.file, destination.line);
    if (live && !destination.ranges.empty()) {
        const seek::ScanRange& widest = destination.ranges.back();
        const std::uint64_t event = live->place.event.value();
        if (widest.from.after <= event && (widest.to.before == 0 || event < widest.to.before)) {
            target = *live;
        }
    }
    co_return Unit{};
}

} // namespace stopline::replay
