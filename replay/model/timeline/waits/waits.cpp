#include "replay/model/timeline/waits/waits.h"

#include "replay/model/timeline/causality/causality_edges.h"
#include "replay/model/timeline/matching/one_sided.h"
#include "replay/model/timeline/waits/wait_finder.h"

#include "tracelib/format/functions/function_forms.h"

#include <algorithm>

namespace stopline::replay {

namespace {

using trace::CallClass;
using trace::EventDetails;
using trace::FunctionId;

/// Of standard sends up to here some transports take what others leave with the sender: Open MPI's tcp up to
/// 64 KiB.
constexpr std::uint64_t kSurelyWaits = 65536;

bool needsLock(FunctionId function) {
    switch (function) {
    case FunctionId::Win_lock:
    case FunctionId::Win_lock_all:
    case FunctionId::Win_unlock:
    case FunctionId::Win_unlock_all:
    case FunctionId::Win_flush:
    case FunctionId::Win_flush_all:
    case FunctionId::Win_flush_local:
    case FunctionId::Win_flush_local_all:
        return true;
    default:
        return false;
    }
}

/// `comm` is the entry of the receive's communicator.
bool fitsReceive(const TimelineData& data, std::int32_t rank, std::uint32_t comm, const EventDetails& asked, const Message& m) {
    return m.commId == data.commEntries[comm].id && (asked.recvTag == kAnyTag || asked.recvTag == m.tag) &&
           (asked.recvPeer == kAnySource || m.sender.value() == data.worldRank(rank, asked.comm, asked.recvPeer));
}

/// Finds what the call that a rank has not left waits for. Whatever is not known for certain counts as there.
class Waits {
  public:
    Waits(const TimelineData& data, WaitFinder& finder, std::int32_t rank, std::uint32_t call)
        : m_data(data), m_finder(finder), m_lists(finder.lists()), m_rank(rank), m_call(call) {}

    std::vector<SharedClause> find() {
        const EventDetails& begin = m_data.beginDetails(m_rank, m_call);
        const CallClass callClass = trace::functionClass(begin.function);
        if (needsLock(begin.function)) {
            lock(begin.function);
        } else if (callClass == CallClass::Probe || callClass == CallClass::Mprobe ||
                   callClass == CallClass::Iprobe || callClass == CallClass::Improbe) {
            message(begin);
        } else if (callClass == CallClass::Wait || callClass == CallClass::Test) {
            requests(begin);
        } else if (begin.function == FunctionId::Win_complete) {
            posts(begin);
        } else if (waitsByLinks(callClass)) {
            linked(m_call);
        }
        return std::move(m_found);
    }

  private:
    void linked(std::uint32_t call) {
        m_data.eachLink(m_rank, call, [this](Role role, std::uint32_t id) {
            if (role == Role::Send) {
                receiver(m_data.sends[id]);
            } else if (role == Role::Post) {
                sender(m_data.recvs[id]);
            } else if (role == Role::Coll) {
                members(id);
            } else if (role == Role::SyncTo) {
                other(m_data.syncEdges[id]);
            }
        });
    }

    void receiver(const SendHalf& send) {
        const bool early =
            send.message != kNone && m_data.messages[send.message].state == MessageState::Early;
        const auto recv = recvOf(m_data, send);
        if (!send.waitsForReceiver || send.cancelled || send.done != kNone || early ||
            (recv && recv->start != kNone)) {
            return;
        }
        const EventDetails& begin = m_data.beginDetails(m_rank, send.call);
        const bool synchronous = begin.function == FunctionId::Ssend || begin.function == FunctionId::Issend;
        const std::uint64_t bytes = // of a persistent send the call that made its request knows
            send.message != kNone ? m_data.messages[send.message].bytes : begin.sendBytes;
        WaitDoubts doubts;
        doubts.bufferedBytes = synchronous || bytes >= kSurelyWaits ? 0 : bytes;
        addRank(m_data.channels[send.channel].destination, doubts);
    }

    void sender(const RecvHalf& recv) {
        const bool early =
            recv.message != kNone && m_data.messages[recv.message].state == MessageState::Early;
        if (!recv.cancelled && recv.done == kNone && !early && !sendOf(m_data, recv)) {
            message(m_data.rank(m_rank).details[recv.details]);
        }
    }

    void message(const EventDetails& asked) {
        const std::uint32_t comm = m_data.commEntry(m_rank, asked.comm);
        if (comm == kNone || asked.recvPeer == kProcNull) {
            return;
        }
        if (std::ranges::any_of(m_finder.unreceived(RankId(m_rank)),
                                [&](const Message& m) { return fitsReceive(m_data, m_rank, comm, asked, m); })) {
            return;
        }
        if (asked.recvPeer != kAnySource) {
            addRank(m_data.worldRank(m_rank, asked.comm, asked.recvPeer), {});
            return;
        }
        const trace::CommInfo& info = *m_data.rank(m_rank).comms[asked.comm.value()];
        const std::vector<std::int32_t>& group = info.remote.empty() ? info.members : info.remote;
        // The first member tells the two groups of an intercommunicator apart.
        const std::uint64_t key = std::uint64_t{comm} << 32U | static_cast<std::uint32_t>(group.empty() ? 0 : group.front());
        const RankList senders = m_lists.shared(RankLists::Role::Senders, key, [&] { return ifAllKnown(group); });
        add({.ranks = senders, .except = m_rank}); // what it had sent itself would be there
    }

    void members(std::uint32_t part) {
        const CollPart where = m_data.parts[part];
        const Collective& c = m_data.collectives[where.collective];
        const CallClass callClass = trace::functionClass(trace::plainFunction(c.function));
        if (callClass == CallClass::Neighbor || callClass == CallClass::Ineighbor) {
            neighbours(where.collective);
            return;
        }
        WaitDoubts doubts;
        doubts.emptyPiece = trace::hasListOfPieces(c.function);
        doubts.fence = c.function == FunctionId::Win_fence &&
                       (m_data.beginDetails(m_rank, m_call).mode & trace::kNoPrecede) != 0;
        const RankList positions = m_lists.shared(RankLists::Role::NeededPositions, where.collective, [&] {
            std::vector<std::int32_t> absent;
            for (std::uint32_t member = 0; member < c.members.size(); ++member) {
                if (!c.arrived[member].has_value() && !m_data.isMissing(where.collective, member) && isKnown(c.members[member].value())) {
                    absent.push_back(static_cast<std::int32_t>(member));
                }
            }
            return absent;
        });
        const RankList absent = m_lists.shared(RankLists::Role::Needed, where.collective, [&] {
            std::vector<std::int32_t> ranks;
            for (const std::int32_t position : positions) {
                ranks.push_back(c.members[static_cast<std::size_t>(position)].value());
            }
            return ranks;
        });
        const Range needed = waitsFor(patternOf(m_data, where.collective, Relation::Needed), m_data.collRules[where.collective],
                                      c.members.size(), where.position);
        const auto absentBefore = [&positions](std::uint32_t position) {
            return static_cast<std::size_t>(std::ranges::lower_bound(positions, static_cast<std::int32_t>(position)) - positions.begin());
        };
        add({absent.first(absentBefore(needed.to)).subspan(absentBefore(needed.from)), doubts, true});
    }

    /// Who of the others is a neighbour is not recorded: one of those who have not called is.
    void neighbours(std::uint32_t collective) {
        const Collective& c = m_data.collectives[collective];
        SharedClause some{m_lists.shared(RankLists::Role::AbsentNeighbours, collective, [&] {
            std::vector<std::int32_t> absent;
            for (std::size_t member = 0; member < c.members.size(); ++member) {
                if (!c.arrived[member].has_value()) {
                    absent.push_back(c.members[member].value());
                }
            }
            return ifAllKnown(absent);
        })};
        some.doubts.neighbours = true;
        some.doubts.emptyPiece = trace::hasListOfPieces(c.function);
        add(some);
    }

    /// MPI_Win_start mostly returns at once; then MPI_Win_complete waits for the posts that it names.
    void posts(const EventDetails& begin) {
        for (std::uint32_t at = m_call; at-- > 0;) {
            const EventDetails& earlier = m_data.beginDetails(m_rank, at);
            if (earlier.comm != begin.comm) {
                continue;
            }
            if (earlier.function == FunctionId::Win_complete) {
                return; // of an epoch before
            }
            if (earlier.function == FunctionId::Win_start) {
                linked(at);
                return;
            }
        }
    }

    /// The call of another rank on the same window: the post for a start or its complete, the complete for a wait.
    void other(const SyncEdge& edge) {
        const bool known = m_data.rank(edge.fromRank).events.has(1); // else it may have called before its history starts
        if (edge.from == kNone && known) {
            WaitDoubts doubts;
            doubts.opensEarly = !edge.closes && m_data.beginDetails(m_rank, m_call).function != FunctionId::Win_complete;
            addRank(edge.fromRank, doubts);
        }
    }

    /// MPI_Win_lock mostly returns at once; then the first call that needs the lock waits for it.
    void lock(FunctionId function) {
        std::vector<Position> now;
        for (std::int32_t rank = 0; rank < m_data.rankCount(); ++rank) {
            now.push_back(lastPosition(m_data.rank(rank)));
        }
        WaitDoubts doubts;
        doubts.opensEarly = function == FunctionId::Win_lock || function == FunctionId::Win_lock_all;
        doubts.hasLock = !doubts.opensEarly;
        for (const CallRef own : locksOf(m_data, m_data.ref(m_rank, m_call))) {
            if (const auto holder = holderOf(m_data, own, now)) {
                addRank(holder->rank.value(), doubts);
            }
        }
    }

    void requests(const EventDetails& begin) {
        const auto& known = m_data.rank(m_rank).requests;
        const bool any = begin.function == FunctionId::Waitany || begin.function == FunctionId::Waitsome ||
                         begin.function == FunctionId::Testany || begin.function == FunctionId::Testsome;
        for (const trace::RequestRef ref : begin.requests) {
            if (ref.back == trace::RequestRef::kNull) {
                continue; // makes nobody wait
            }
            const std::size_t before = m_found.size();
            if (const std::optional<Request> named = m_data.namedRequest(m_rank, known.size(), ref)) {
                request(*named);
            }
            if (any && m_found.size() == before) { // this one may be complete
                m_found.clear();
                return;
            }
        }
        if (any && !m_found.empty()) {
            m_found = {m_lists.anyOf(m_found)};
        }
    }

    void request(const Request& request) {
        if (request.target == kNone) {
            return;
        }
        switch (request.kind) {
        case RequestKind::Send:
        case RequestKind::SendInit:
            receiver(m_data.sends[request.target]);
            break;
        case RequestKind::Recv:
        case RequestKind::RecvInit:
            sender(m_data.recvs[request.target]);
            break;
        case RequestKind::Both:
            linked(request.target);
            break;
        case RequestKind::Coll:
        case RequestKind::CollInit:
            members(request.target);
            break;
        case RequestKind::Transfer:
        case RequestKind::None:
            break;
        }
    }

    [[nodiscard]] bool isKnown(std::int32_t rank) const { return rank >= 0 && rank < m_data.rankCount(); }

    /// One whose rank is not known could be anybody's.
    [[nodiscard]] std::vector<std::int32_t> ifAllKnown(const std::vector<std::int32_t>& ranks) const {
        return std::ranges::all_of(ranks, [this](std::int32_t rank) { return isKnown(rank); }) ? ranks : std::vector<std::int32_t>();
    }

    void addRank(std::int32_t rank, const WaitDoubts& doubts) {
        if (isKnown(rank)) {
            add({m_lists.keep({rank}), doubts});
        }
    }

    void add(const SharedClause& clause) {
        if (!clause.empty()) {
            m_found.push_back(clause);
        }
    }

    const TimelineData& m_data;
    WaitFinder& m_finder;
    RankLists& m_lists;
    std::int32_t m_rank;
    std::uint32_t m_call;
    std::vector<SharedClause> m_found;
};

} // namespace

std::vector<SharedClause> WaitFinder::of(CallRef call) {
    return Waits(m_timeline.m_impl->data, *this, call.rank.value(), call.call.value()).find();
}

std::span<const Message> WaitFinder::unreceived(RankId receiver) {
    if (!m_unreceived) {
        m_unreceived.emplace();
        for (const MessageIndex index : m_timeline.openMessages()) {
            if (const Message message = m_timeline.messages()[index.value()]; message.state == MessageState::Unreceived) {
                (*m_unreceived)[message.receiver.value()].push_back(message);
            }
        }
    }
    const auto found = m_unreceived->find(receiver.value());
    return found != m_unreceived->end() ? found->second : std::span<const Message>();
}

bool isOnItsWay(const TimelineData& data, std::int32_t rank, const EventDetails& asked,
                const std::function<bool(const Message&)>& wanted) {
    const std::uint32_t comm = data.commEntry(rank, asked.comm);
    if (comm == kNone) {
        return false;
    }
    return std::any_of(data.openMessages.begin(), data.openMessages.end(), [&](std::uint32_t open) {
        const Message& m = data.messages[open];
        return m.state == MessageState::Unreceived && m.receiver.value() == rank && fitsReceive(data, rank, comm, asked, m) && wanted(m);
    });
}

bool waitsByLinks(CallClass callClass) {
    switch (callClass) {
    case CallClass::Send:
    case CallClass::Recv:
    case CallClass::Sendrecv:
    case CallClass::Mrecv:
    case CallClass::Collective:
    case CallClass::CommCreate:
    case CallClass::CommFree:
    case CallClass::CommSpawn:
    case CallClass::Neighbor:
    case CallClass::WinCreate:
    case CallClass::WinFree:
    case CallClass::WinCollective:
    case CallClass::WinSync:
    case CallClass::FileOpen:
    case CallClass::FileClose:
    case CallClass::FileCollective:
    case CallClass::Init:
    case CallClass::Finalize:
        return true;
    default:
        return false;
    }
}

} // namespace stopline::replay
