#include "replay/analyses/explain/comparison/meetings.h"

namespace stopline::replay {

namespace {

/// By function and line.
using CollectivesBySite =
    std::map<std::pair<trace::FunctionId, int>, std::vector<std::vector<std::uint64_t>>>;

CollectivesBySite collectivesOf(const RecordingApi& recording) {
    constexpr std::size_t kMostCollectives = 20'000;
    const Timeline& timeline = recording.timeline();
    CollectivesBySite found;
    for (std::size_t i = 0; i < std::min(timeline.collectives().size(), kMostCollectives); ++i) {
        const Collective collective = timeline.collectives()[i];
        std::vector<std::uint64_t> begins(std::size_t(timeline.rankCount()), 0);
        int line = 0;
        for (const MaybeCall call : collective.arrived) {
            if (call) {
                begins.at(std::size_t((*call).rank.value())) = timeline.call(*call).begin.value();
                line = (*call).rank == RankId(0) ? recording.sourceOf(*call).line : line;
            }
        }
        if (trace::functionClass(collective.function) == trace::CallClass::Collective &&
            std::ranges::count(begins, 0U) == 0) {
            found[{collective.function, line}].push_back(begins);
        }
    }
    return found;
}

} // namespace

/// They end where the runs begin to make other collectives, as after another number of iterations.
Meetings::Meetings(const RecordingApi& bad, const RecordingApi& good) {
    CollectivesBySite theirs = collectivesOf(good);
    for (const auto& [site, own] : collectivesOf(bad)) {
        for (std::size_t i = 0; i < std::min(own.size(), theirs[site].size()); ++i) {
            m_collectives.push_back({own[i], theirs[site][i]});
        }
    }
    std::ranges::sort(m_collectives, {}, [](const auto& one) { return one.bad.front(); });
    m_collectives.erase(
        std::ranges::is_sorted_until(m_collectives, {}, [](const auto& one) { return one.good.front(); }),
        m_collectives.end());
}

std::size_t Meetings::firstAfter(parting::Run run, RankId rank, std::uint64_t event) const {
    const auto later = std::ranges::upper_bound(
        m_collectives, event, {}, [&](const auto& one) { return one[run].at(std::size_t(rank.value())); });
    return std::size_t(later - m_collectives.begin()) + 1;
}

std::uint64_t Meetings::eventOf(std::size_t meeting, parting::Run run, RankId rank) const {
    return meeting == 0 || meeting == end()
               ? 0
               : m_collectives.at(meeting - 1)[run].at(std::size_t(rank.value()));
}

} // namespace stopline::replay
