#include "replay/analyses/comparison/sections/visit_groups.h"

#include "replay/protocol/wire.h"

#include <algorithm>
#include <set>

namespace stopline::compare {

namespace {

void addShare(VisitGroup& group, RankId rank, std::span<const seek::Visit> visits) {
    group.shares.push_back({rank, visits});
    for (const seek::Visit& visit : visits) {
        if (visit.value.kind == seek::VisitValue::Kind::Missing) {
            group.whyMissing = visit.value.text;
        } else if (const auto digest = wire::decode<seek::SectionDigest>(visit.value.text)) {
            group.digest.add(*digest);
        } else {
            throw CompareError("rank " + std::to_string(rank.value()) + " sent a digest that cannot be read");
        }
    }
}

std::vector<VisitGroup> groupByNumber(const std::vector<VisitHistory>& ranks, std::size_t most) {
    std::size_t count = 0;
    for (const VisitHistory& rank : ranks) {
        count = std::max(count, rank.visits.size());
        most = rank.complete || rank.visits.empty() ? most : std::min(most, rank.visits.size());
    }
    std::vector<VisitGroup> groups(std::min(count, most));
    for (int number = 0; const VisitHistory& rank : ranks) {
        for (std::size_t i = 0; i < std::min(groups.size(), rank.visits.size()); ++i) {
            addShare(groups[i], RankId(number), {&rank.visits[i], 1});
        }
        ++number;
    }
    return groups;
}

std::vector<VisitGroup> groupByCollectives(const std::vector<VisitHistory>& ranks) {
    std::size_t open = SIZE_MAX; // the first interval that a rank has not left
    for (const VisitHistory& rank : ranks) {
        open = rank.complete ? open : std::min(open, rank.collectives.size());
    }
    std::map<std::size_t, VisitGroup> byInterval;
    for (int number = 0; const VisitHistory& rank : ranks) {
        for (auto first = rank.visits.begin(); first != rank.visits.end();) {
            const auto next = std::ranges::upper_bound(rank.collectives, first->event);
            const auto last = std::find_if(first, rank.visits.end(), [&](const seek::Visit& visit) {
                return next != rank.collectives.end() && visit.event >= *next;
            });
            if (const auto interval = std::size_t(next - rank.collectives.begin()); interval < open) {
                addShare(byInterval[interval], RankId(number), {first, last});
            }
            first = last;
        }
        ++number;
    }
    std::vector<VisitGroup> groups;
    groups.reserve(byInterval.size());
    for (auto& [interval, group] : byInterval) {
        groups.push_back(std::move(group));
    }
    return groups;
}

/// Of the ranks that have finished and visit the line at all.
std::set<std::size_t> visitCounts(const std::vector<VisitHistory>& ranks) {
    std::set<std::size_t> counts;
    for (const VisitHistory& rank : ranks) {
        if (rank.complete && !rank.visits.empty()) {
            counts.insert(rank.visits.size());
        }
    }
    return counts;
}

/// Some rank makes several visits between two collectives, and another one makes more or fewer.
bool isUneven(const std::vector<VisitGroup>& groups) {
    return std::ranges::any_of(groups, [](const VisitGroup& group) {
        return std::ranges::adjacent_find(
                   group.shares, std::not_equal_to(),
                   [](const VisitGroup::Share& share) { return share.visits.size(); }) != group.shares.end();
    });
}

} // namespace

void VisitHistory::readCalls(RunSource& run, RankId rank, const std::function<void()>& tick) {
    const std::unique_ptr<RankSource> source = run.open(rank);
    std::map<CommIndex, bool> hasAllRanks;
    for (SourceEvent event = source->next(); event.details != nullptr && event.number - 1 <= reached;
         event = source->next()) {
        tick();
        const trace::EventDetails& details = *event.details;
        if (details.kind != trace::EventKind::Begin) {
            continue;
        }
        if (details.function == trace::FunctionId::Finalize) {
            complete = true;
            std::erase_if(visits, [&event](const seek::Visit& visit) { return visit.event >= event.number; });
        } else if (trace::functionClass(details.function) == trace::CallClass::Collective &&
                   event.number <= reached) {
            const auto [entry, added] = hasAllRanks.try_emplace(details.comm);
            entry->second =
                added ? std::ssize(source->comm(details.comm).members) == run.rankCount() : entry->second;
            if (entry->second) {
                collectives.push_back(event.number);
            }
        }
    }
}

std::vector<VisitGroup> groupVisits(const std::vector<VisitHistory>& ranks, VisitGrouping grouping) {
    return grouping == VisitGrouping::ByCollectives ? groupByCollectives(ranks)
                                                    : groupByNumber(ranks, SIZE_MAX);
}

VisitGrouping chooseGrouping(const std::vector<VisitHistory>& good, const std::vector<VisitHistory>& bad) {
    const auto hasWorkers = [](const VisitHistory& rank) {
        return std::ranges::any_of(rank.visits, [](const seek::Visit& visit) { return visit.thread != 0; });
    };
    const std::vector<VisitGroup> goodIntervals = groupByCollectives(good);
    const std::vector<VisitGroup> badIntervals = groupByCollectives(bad);
    if (std::ranges::any_of(good, hasWorkers) || std::ranges::any_of(bad, hasWorkers) ||
        isUneven(goodIntervals) || isUneven(badIntervals)) {
        return VisitGrouping::ByCollectives;
    }
    const auto firstSize = [](const std::vector<VisitGroup>& groups) {
        return groups.empty() ? 0 : groups.front().digest.count;
    };
    const auto visitsOfFirst = [](const std::vector<VisitGroup>& groups) {
        return groups.empty() ? 0 : groups.front().shares.front().visits.size();
    };
    const bool firstVisitsFit = firstSize(groupByNumber(good, 1)) == firstSize(groupByNumber(bad, 1));
    return firstVisitsFit || visitCounts(good) == visitCounts(bad) || badIntervals.empty() ||
                   visitsOfFirst(goodIntervals) == visitsOfFirst(badIntervals)
               ? VisitGrouping::ByNumber
               : VisitGrouping::ByCollectives;
}

} // namespace stopline::compare
