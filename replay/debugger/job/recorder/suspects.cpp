#include "replay/debugger/job/recorder/suspects.h"

#include "replay/debugger/job/recorder/contribution_outliers.h"
#include "replay/model/recording/stored_contributions.h"
#include "replay/model/timeline/waits/wait_circles.h"
#include "replay/model/timeline/waits/wait_finder.h"

#include <algorithm>
#include <map>

namespace stopline::replay {

namespace {

class SuspectList {
  public:
    explicit SuspectList(std::size_t most) : m_most(most) {}

    void add(RankId rank) {
        if (rank.value() >= 0 && !isFull() && std::ranges::count(m_ranks, rank) == 0) {
            m_ranks.push_back(rank);
        }
    }
    [[nodiscard]] bool isFull() const { return m_ranks.size() >= m_most; }
    [[nodiscard]] const std::vector<RankId>& ranks() const { return m_ranks; }

  private:
    std::size_t m_most;
    std::vector<RankId> m_ranks;
};

/// First come the ranks that keep others waiting and wait for nobody, then those that wait in a circle.
void addAwaitedRanks(const Timeline& timeline, SuspectList& suspects) {
    std::vector<std::size_t> waiters(std::size_t(timeline.rankCount()));
    std::vector<bool> waits(waiters.size());
    WaitFinder finder(timeline);
    std::map<SharedClause::ListId, std::size_t> waitersOfList;
    for (std::int32_t i = 0; i < timeline.rankCount(); ++i) {
        const std::optional<CallRef> call = timeline.callAt(RankId(i), timeline.lastEvent(RankId(i)));
        if (!call || timeline.call(*call).end.value() != 0) {
            continue;
        }
        for (const SharedClause& clause : finder.of(*call)) {
            waits[std::size_t(i)] = true;
            ++waitersOfList[clause.list()];
        }
    }
    for (const auto& [list, count] : waitersOfList) {
        for (const std::int32_t awaited : RankList(list.first, list.second)) {
            waiters.at(std::size_t(awaited)) += count;
        }
    }
    std::vector<std::size_t> awaited;
    for (std::size_t i = 0; i < waiters.size(); ++i) {
        if (waiters[i] != 0 && !waits[i]) {
            awaited.push_back(i);
        }
    }
    std::ranges::stable_sort(awaited, std::greater(), [&](std::size_t i) { return waiters[i]; });
    for (const std::size_t i : awaited) {
        suspects.add(RankId(std::int32_t(i)));
    }
    for (const WaitCircle& circle : timeline.waitCircles()) {
        for (const WaitCircle::Wait& wait : circle.waits) {
            suspects.add(wait.call.rank);
        }
    }
    for (std::size_t i = 0; i < waits.size() && suspects.ranks().empty(); ++i) {
        if (waits[i]) {
            suspects.add(RankId(std::int32_t(i)));
        }
    }
}

/// Visits a rank's calls since an event, the latest first.
void forRecentCalls(const Timeline& timeline, RankId rank, EventIndex from, const auto& visit) {
    constexpr std::uint32_t kMostCalls = 20'000; // the job is waiting
    const std::uint32_t count = timeline.callCount(rank);
    for (std::uint32_t back = 1; back <= std::min(count, kMostCalls); ++back) {
        const CallRef call{rank, CallIndex(count - back)};
        if (timeline.call(call).begin < from) {
            return;
        }
        visit(call);
    }
}

void addSenders(const Timeline& timeline, CallRef call, SuspectList& suspects) {
    for (const MessageIndex index : timeline.messagesOf(call)) {
        if (const Message message = timeline.messages()[index.value()]; message.receiver == call.rank) {
            suspects.add(message.sender);
        }
    }
    const auto collective = timeline.collectiveOf(call);
    if (const auto root = collective ? timeline.collectives()[collective->value()].root : std::nullopt) {
        suspects.add(*root);
    }
}

void addContributors(const Timeline& timeline, CallRef call, SuspectList& suspects) {
    using trace::FunctionId;
    constexpr FunctionId kWithoutData[] = {FunctionId::Init, FunctionId::Init_thread, FunctionId::Finalize,
                                           FunctionId::Barrier, FunctionId::Ibarrier};
    if (const auto index = suspects.isFull() ? std::nullopt : timeline.collectiveOf(call)) {
        const Collective collective = timeline.collectives()[index->value()];
        if (std::ranges::count(kWithoutData, collective.function) == 0) {
            std::ranges::for_each(collective.members, [&](RankId member) { suspects.add(member); });
        }
    }
}

using RankOutlier = std::pair<ContributionOutlier::Reason, RankId>;

std::vector<RankOutlier> outliersOfCall(const Timeline& timeline, CallRef call,
                                        std::span<const StoredContributions> stored) {
    const auto contributionOf = [&](CallRef one) {
        const auto index = std::size_t(one.rank.value());
        return index < stored.size() ? stored[index].at(timeline.call(one).begin.value()) : nullptr;
    };
    const auto index = contributionOf(call) != nullptr ? timeline.collectiveOf(call) : std::nullopt;
    if (!index) {
        return {};
    }
    std::vector<trace::Contribution> contributions;
    std::vector<RankId> members;
    const Collective collective = timeline.collectives()[index->value()];
    for (std::size_t i = 0; i < collective.members.size(); ++i) {
        if (const trace::Contribution* one =
                collective.arrived[i] ? contributionOf(*collective.arrived[i]) : nullptr) {
            contributions.push_back(*one);
            members.push_back(collective.members[i]);
        }
    }
    std::vector<RankOutlier> outliers;
    for (const ContributionOutlier& outlier : findOutliers(contributions)) {
        outliers.emplace_back(outlier.reason, members[outlier.member]);
    }
    return outliers;
}

/// A NaN spreads, so its earliest contributor comes first. Of the other outliers the latest do. Every minimum
/// has a deciding rank, so only that of the last one counts.
void addOutliers(const Timeline& timeline, std::span<const RecordedRank> recorded, SuspectList& suspects) {
    using Reason = ContributionOutlier::Reason;
    constexpr std::size_t kMostOutliers = 3; // the other places are for the senders
    const RankId first = suspects.ranks().front();
    if (first.value() >= timeline.rankCount()) {
        return;
    }
    std::vector<StoredContributions> stored;
    for (const RecordedRank& rank : recorded) {
        stored.emplace_back(rank.values);
    }
    std::map<Reason, std::vector<RankId>> byReason;
    forRecentCalls(timeline, first, EventIndex(0), [&](CallRef call) {
        const bool hasDecider = byReason.contains(Reason::Decides);
        for (const auto& [reason, rank] : outliersOfCall(timeline, call, stored)) {
            if (reason != Reason::Decides || !hasDecider) {
                byReason[reason].push_back(rank);
            }
        }
    });
    std::ranges::reverse(byReason[Reason::NotFinite]);
    // Each reason gets a place before any gets a second one.
    const std::size_t most = suspects.ranks().size() + kMostOutliers;
    for (const std::size_t each : {std::size_t{1}, SIZE_MAX}) {
        for (const auto& [reason, ranks] : byReason) {
            for (std::size_t i = 0; i < std::min(each, ranks.size()) && suspects.ranks().size() < most; ++i) {
                suspects.add(ranks[i]);
            }
        }
    }
}

} // namespace

std::vector<RankId> findSuspects(const Timeline& timeline, std::optional<RankId> failed,
                                 std::span<const EventIndex> keptFrom, std::size_t most,
                                 std::span<const RecordedRank> recorded) {
    SuspectList suspects(most);
    failed ? suspects.add(*failed) : addAwaitedRanks(timeline, suspects);
    if (suspects.ranks().empty()) {
        suspects.add(RankId(0));
    }
    addOutliers(timeline, recorded, suspects);
    // A collective names all ranks alike, so the senders of messages come first.
    for (const auto addOfCall : {addSenders, addContributors}) {
        for (std::size_t next = 0; next < suspects.ranks().size() && !suspects.isFull(); ++next) {
            if (const RankId rank = suspects.ranks()[next]; rank.value() < timeline.rankCount()) {
                const auto index = std::size_t(rank.value());
                forRecentCalls(timeline, rank, index < keptFrom.size() ? keptFrom[index] : EventIndex(0),
                               [&](CallRef call) { addOfCall(timeline, call, suspects); });
            }
        }
    }
    return suspects.ranks();
}

} // namespace stopline::replay
