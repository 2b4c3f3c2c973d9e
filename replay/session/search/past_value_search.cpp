#include "replay/session/search/past_value_search.h"

#include "replay/history/describe/words.h"
#include "replay/session/record/record_system.h"
#include "replay/session/stops/stop_system.h"

namespace stopline::replay {

PastValueSearch::PastValueSearch(Core& core, RecordSystem& record, StopSystem& stops, SearchOperation& search)
    : m_signals(core.events), m_recording(record.recording), m_search(search),
      m_lastValues(core.ranks, search, stops.inspector), m_collector(core.ranks, search) {
    connect(&core.job, &JobScope::renewed, this, [this] {
        m_values = {};
        emit m_signals.pastValuesChanged();
    });
    connect(&search, &SearchOperation::finished, this, [this](bool ok) {
        m_searching = false;
        if (const auto destination = std::exchange(m_destination, {}); destination && ok) {
            m_values.current = destination;
            emit m_signals.pastValuesChanged();
        }
    });
}

Status PastValueSearch::start(const VisitQuery& query) {
    return m_search.begin(query.untilTrue ? Verb::When : Verb::Values, searchAll(query));
}

Task<Destinations> PastValueSearch::searchAll(VisitQuery query) {
    m_searching = true;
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
    emit m_signals.pastValuesChanged();
    if (failed != m_values.ranks.end() && !hasResults) {
        co_return failure(failed->error);
    }
    if (!m_values.query.untilTrue) {
        co_return Destinations();
    }
    const RankVisits* first = causallyFirst();
    if (first == nullptr) {
        co_return failure(failed != m_values.ranks.end()
                              ? failed->error
                              : tr("the condition held at no past visit of that line"));
    }
    co_return co_await chooseVisit(first->rank, 0);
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
    return m_search.begin(Verb::Go, chooseVisit(rank, index));
}

Task<Destinations> PastValueSearch::chooseVisit(RankId rank, std::size_t index) {
    const seek::Visit& visit = std::ranges::find(m_values.ranks, rank, &RankVisits::rank)->visits[index];
    m_destination = {rank, index};
    co_return Destinations{{rank, m_search.targetOf({visit.moment, visit.event, visit.pc}, StopWhy::Step)}};
}

} // namespace stopline::replay
