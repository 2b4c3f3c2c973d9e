#include "replay/model/timeline/tables/timeline_data.h"

#include <algorithm>

namespace stopline::replay {

namespace {

std::array<PackedPages*, 11> sharedTables(TimelineData& data) {
    return {&data.links, &data.sends, &data.recvs, &data.probes, &data.messages, &data.halves, &data.parts, &data.transfers,
            &data.collectives, &data.collRules, &data.calls};
}

} // namespace

void TimelineData::compact(std::int32_t rankId) {
    std::ranges::for_each(sharedTables(*this), &PackedPages::compact);
    channels.compact();
    RankData& own = rank(rankId);
    std::ranges::for_each(own.events.tables(), &PackedPages::compact);
    own.links.compact();
    own.requests.compact();
}

void TimelineData::packAll() {
    std::ranges::for_each(sharedTables(*this), &PackedPages::packAll);
    for (RankData& own : ranks) {
        std::ranges::for_each(own.events.tables(), &PackedPages::packAll);
        own.links.packAll();
        own.requests.packAll();
    }
}

std::size_t TimelineData::bytes() const {
    std::size_t sum = links.bytes() + sends.bytes() + recvs.bytes() + probes.bytes() + messages.bytes() +
                      halves.bytes() + openMessages.bytes() + collectives.bytes() + collRules.bytes() +
                      parts.bytes() + transfers.bytes() + syncEdges.bytes() + digest.bytes() + prototypes.size() * sizeof(Message) +
                      calls.bytes() + channels.bytes();
    for (const RankData& rank : ranks) {
        sum += rank.events.bytes() + rank.requests.bytes() + rank.links.bytes() +
               rank.locks.size() * sizeof(LockSpan) +
               rank.cache.size() * sizeof(DetailsCache) + rank.details.bytes();
    }
    for (const CommEntry& entry : commEntries) {
        sum += entry.members.size() * sizeof(RankId) + entry.collectives.bytes();
    }
    return sum;
}

std::uint32_t TimelineData::openMessageOf(std::int32_t rankId, std::uint32_t call) const {
    std::uint32_t sent = kNone;
    std::uint32_t received = kNone;
    eachLink(rankId, call, [&](Role role, std::uint32_t id) {
        if (role == Role::Send && sends[id].done == kNone) {
            sent = sends[id].message;
        } else if (role == Role::Post && recvs[id].done == kNone) {
            received = recvs[id].message;
        }
    });
    return received != kNone ? received : sent;
}

void TimelineData::addJob(const JobRanks& job) {
    const auto world = static_cast<std::uint32_t>(commEntries.size());
    for (int i = 0; i < 2; ++i) { // MPI_Init and MPI_Finalize
        CommEntry& entry = commEntries.emplace_back();
        for (std::int32_t rank = 0; rank < job.size; ++rank) {
            entry.members.emplace_back(rankCount() + rank);
        }
        entry.localCount = job.size;
    }
    jobs.push_back(job);
    jobs.back().first = rankCount();
    for (std::int32_t rank = 0; rank < job.size; ++rank) {
        RankData& data = ranks.emplace_back();
        data.world = world;
        data.worldRank = rank;
    }
    PageCache::reserveForRanks(ranks.size());
    touchAll();
}

std::optional<Request> TimelineData::namedRequest(std::int32_t rankId, std::size_t made, trace::RequestRef ref) const {
    const RankData& data = rank(rankId);
    if (ref.back < made) {
        return data.requests[made - 1 - ref.back];
    }
    if (data.early == nullptr || ref.back >= trace::RequestRef::kUnknown) {
        return std::nullopt;
    }
    const auto found = data.early->open.find(data.early->requests + made - ref.back);
    if (found == data.early->open.end() || found->second.request.target == kNone) {
        return std::nullopt;
    }
    return found->second.request;
}

} // namespace stopline::replay
