#include "replay/model/recording/dropped_messages.h"

#include "tracelib/reader/history_advance.h"

#include <algorithm>

namespace stopline::replay {

using trace::Counted;

void DroppedMessages::advance(const Timeline& timeline, const std::vector<EventIndex>& first,
                              const Starts& starts) {
    // One event can add a count for each open request.
    constexpr std::uint32_t kCrowded =
        trace::HistoryStart::kMaxCounts - trace::HistoryStart::kMaxRequests - 2;
    constexpr std::uint64_t kEventsPerTurn = 4096;
    std::vector<std::unique_ptr<trace::HistoryAdvance>> advances(first.size());
    std::uint64_t longest = 0;
    for (std::size_t i = 0; i < first.size(); ++i) {
        longest = std::max(longest, first[i].value() - timeline.firstEvent(RankId(std::int32_t(i))).value());
    }
    // The ranks take turns, so that the two ends of a channel soon cancel out.
    const std::uint64_t turns = longest / kEventsPerTurn + 1;
    for (std::uint64_t turn = 0; turn < turns; ++turn) {
        for (std::size_t i = 0; i < first.size(); ++i) {
            const RankId rank{std::int32_t(i)};
            const std::uint64_t from = timeline.firstEvent(rank).value();
            const std::uint64_t share = (first[i].value() - from + turns - 1) / turns;
            auto& advance = advances[i];
            for (std::uint64_t event = from + turn * share;
                 event < std::min(from + (turn + 1) * share, first[i].value()); ++event) {
                if (!advance) {
                    advance = std::make_unique<trace::HistoryAdvance>(starts[i]->get(),
                                                                      trace::HistoryStart::kMaxCounts);
                }
                if (advance->exceeds(kCrowded)) {
                    trace::StartState start = advance->start();
                    takeSettled(timeline, rank, start);
                    start.isIncomplete = start.counts.size() > std::size_t{kCrowded} / 4 * 3;
                    advance =
                        std::make_unique<trace::HistoryAdvance>(&start, trace::HistoryStart::kMaxCounts);
                }
                advance->add(*timeline.sharedDetails(rank, timeline.eventDetails(rank, EventIndex(event))));
            }
        }
    }
    for (std::size_t i = 0; i < first.size(); ++i) {
        if (advances[i]) {
            *starts[i] = std::make_unique<trace::StartState>(advances[i]->start());
        }
    }
}

void DroppedMessages::takeSettled(const Timeline& timeline, RankId rank, trace::StartState& start) {
    using Name = std::tuple<std::uint32_t, std::int32_t, std::int32_t>; // communicator, peer, tag
    std::set<Name> unsettled;
    for (const trace::StartRequest& request : start.open) {
        unsettled.emplace(request.comm, request.peer, request.tag);
    }
    for (const trace::StartCall& call : start.calls) {
        unsettled.emplace(call.comm, call.sendPeer, call.sendTag);
        unsettled.emplace(call.comm, call.recvPeer, call.recvTag);
    }
    std::map<Name, std::int64_t> probedAhead;
    for (const trace::StartCount& count : start.counts) {
        if (count.what == Counted::Seen || count.what == Counted::Receive) {
            probedAhead[{count.comm, count.peer, count.tag}] +=
                std::int64_t(count.count) * (count.what == Counted::Seen ? 1 : -1);
        }
    }
    const auto take = [&](const trace::StartCount& count) {
        const Name name{count.comm, count.peer, count.tag};
        const bool sends = count.what == Counted::Send;
        if ((!sends && count.what != Counted::Receive && count.what != Counted::Seen) ||
            unsettled.contains(name) || (!sends && probedAhead[name] > 0)) {
            return false;
        }
        const trace::CommInfo& comm = timeline.comm(rank, CommIndex{count.comm});
        const std::vector<std::int32_t>& peers = comm.remote.empty() ? comm.members : comm.remote;
        if (count.what == Counted::Seen || count.peer < 0 || count.peer >= std::ssize(peers)) {
            return true;
        }
        const std::int32_t peer = peers[std::size_t(count.peer)];
        const auto entry =
            m_balances
                .try_emplace({comm.id, sends ? rank.value() : peer, sends ? peer : rank.value(), count.tag},
                             Balance{rank, count})
                .first;
        entry->second.surplus +=
            std::int64_t(count.count) * (entry->second.named.what == count.what ? 1 : -1);
        if (entry->second.surplus == 0) {
            m_balances.erase(entry);
        }
        return true;
    };
    std::erase_if(start.counts, take);
    m_ranks.insert(rank);
}

void DroppedMessages::tell(Timeline& timeline) const {
    for (const auto& [channel, balance] : m_balances) {
        timeline.addMissingMessages(balance.rank, CommIndex{balance.named.comm}, balance.named.peer,
                                    balance.named.tag, balance.named.what == Counted::Send, balance.surplus);
    }
}

} // namespace stopline::replay
