#include "replay/analyses/checks/findings/messages/unmatched.h"

#include "replay/analyses/checks/findings/hangs/deadlocks.h"
#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/words.h"

#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// In order of likelihood.
enum class NearDifference { Tag, Communicator, Destination, Source, Several };

class UnmatchedSearch {
  public:
    UnmatchedSearch(const Evidence& evidence, const std::vector<RankScan>& scans, const QVector<RankId>& hung,
                    FindingList& findings)
        : m_evidence(evidence), m_timeline(evidence.timeline), m_scans(scans), m_hung(hung),
          m_findings(findings) {
        const auto isOver = [&](RankId rank) {
            return std::ranges::binary_search(hung, rank) || evidence.finalizes(rank);
        };
        std::vector<Message> wildcards;
        for (const MessageIndex index : m_timeline.openMessages()) {
            const Message message = m_timeline.messages()[index.value()];
            if (message.state == MessageState::Unreceived && message.send && isOver(message.receiver) &&
                !scanOf(message.receiver).hasHiddenCalls()) {
                m_sent.push_back(message);
            } else if (message.state == MessageState::Unsent && message.post && isOver(message.receiver) &&
                       (message.wildcardSource || isOver(message.sender))) {
                if (!hung.isEmpty() && (message.wildcardSource || message.wildcardTag)) {
                    wildcards.push_back(message);
                } else {
                    m_receives.push_back(originOf(*message.post, message, false));
                }
            }
        }
        addWildcards(wildcards);
        const std::set<CallRef> posted(m_receives.begin(), m_receives.end());
        for (const RankId rank : hung) {
            const MaybeCall call = evidence.lastCall(rank);
            if (call && !evidence.finished(*call) && !posted.contains(*call) &&
                m_timeline.messagesOf(*call).empty()) {
                m_receives.push_back(*call); // it may be a probe
            }
        }
        std::erase_if(m_receives, [&](CallRef call) { return evidence.arguments(call).recvPeer == kNoPeer; });
        std::ranges::sort(m_receives);
        std::ranges::sort(m_sent, {}, [](const Message& message) { return *message.send; });
    }

    void findNearMatches() {
        constexpr std::size_t kMostExamined = 64;
        for (const CallRef receive :
             std::span(m_receives).first(std::min(m_receives.size(), kMostExamined))) {
            explainReceive(receive);
        }
        for (const Message& message : std::span(m_sent).first(std::min(m_sent.size(), kMostExamined))) {
            if (const MaybeCall idle =
                    idleRequest(message.receiver, false, {message.commId, message.sender, message.tag})) {
                report(
                    *idle, *message.send,
                    u"Rank %1 has not started this persistent receive, so the message from rank %2 is never "
                    u"matched."_s.arg(rankText(message.receiver), rankText(message.sender)));
            } else if (const MaybeCall receive =
                           nullPeerCall(message.receiver, false, message.commId, message.tag)) {
                report(
                    *receive, *message.send,
                    u"Rank %1 received from MPI_PROC_NULL, so the message with tag %2 from rank %3 is never matched."_s
                        .arg(rankText(message.receiver))
                        .arg(message.tag)
                        .arg(rankText(message.sender)));
            }
        }
    }

    void findLostMessages() {
        for (auto first = m_sent.begin(); first != m_sent.end();) {
            const CodeAddress site = m_evidence.siteOf(*first->send);
            const auto next = std::find_if(first, m_sent.end(), [&](const Message& one) {
                return one.sender != first->sender || m_evidence.siteOf(*one.send) != site;
            });
            m_findings.add(
                FindingKind::MessageLeak,
                u"Rank %1 reaches MPI_Finalize without receiving this message from rank %2 (tag %3, %4 bytes)."_s
                    .arg(rankText(first->receiver), rankText(first->sender))
                    .arg(first->tag)
                    .arg(first->bytes),
                {m_evidence.side(*first->send)}, std::uint64_t(next - first));
            first = next;
        }
    }

  private:
    struct Envelope {
        std::uint64_t comm;
        RankId peer;
        std::int32_t tag;
    };

    [[nodiscard]] const RankScan& scanOf(RankId rank) const { return m_scans[std::size_t(rank.value())]; }

    [[nodiscard]] CallRef originOf(CallRef call, const Message& message, bool sending) const {
        const MaybeCall origin = scanOf(call.rank).origin(call, message, sending);
        return origin ? *origin : call;
    }

    /// The timeline matches a wildcard receive only when it completes. One that has a message to take does
    /// not wait in vain, and neither does that message.
    void addWildcards(const std::vector<Message>& receives) {
        constexpr std::size_t kMostWildcards = 256;
        for (const Message& receive : std::span(receives).first(std::min(receives.size(), kMostWildcards))) {
            const auto taken = std::ranges::find_if(m_sent, [&receive](const Message& sent) {
                return sent.receiver == receive.receiver && sent.commId == receive.commId &&
                       (receive.wildcardSource || sent.sender == receive.sender) &&
                       (receive.wildcardTag || sent.tag == receive.tag);
            });
            if (taken != m_sent.end()) {
                m_sent.erase(taken);
            } else {
                m_receives.push_back(originOf(*receive.post, receive, false));
            }
        }
    }

    /// The sender waits for other ranks than the receiver, also indirectly. So its message may only be late.
    [[nodiscard]] bool isHeldUp(RankId sender, RankId receiver) const {
        std::set<RankId> seen{sender};
        std::set<SharedClause::ListId> lists;
        WaitFinder waits(m_timeline);
        for (std::vector<RankId> open{sender}; !open.empty();) {
            const RankId rank = open.back();
            open.pop_back();
            const MaybeCall call = m_hung.contains(rank) ? m_evidence.lastCall(rank) : MaybeCall();
            const auto clauses = call && !trace::isPoll(m_evidence.classOf(*call))
                                     ? waits.of(*call)
                                     : std::vector<SharedClause>();
            if (rank == receiver || clauses.empty()) {
                return false;
            }
            for (const SharedClause& clause : clauses) {
                // Of a choice of ranks further on, it is not known which one was meant.
                if (rank == sender && clause.contains(receiver.value())) {
                    return false;
                }
                const bool followed =
                    clause.needsAll ? lists.insert(clause.list()).second : clause.ranks.size() <= 2;
                const auto ranks = followed ? ranksOfClauses({&clause, 1}) : std::vector<std::int32_t>();
                for (const std::int32_t other : ranks) {
                    if ((clause.needsAll || ranks.size() == 1) && seen.emplace(other).second) {
                        open.emplace_back(other);
                    }
                }
            }
        }
        return true;
    }

    /// A persistent send or receive of the rank that would match if it were started.
    [[nodiscard]] MaybeCall idleRequest(RankId rank, bool sending, const Envelope& wanted) const {
        for (const CallRef call :
             m_evidence.lastCall(rank) ? scanOf(rank).idleRequests() : std::vector<CallRef>()) {
            const trace::EventDetails& made = m_evidence.arguments(call);
            const std::int32_t peer = sending ? made.sendPeer : made.recvPeer;
            const std::int32_t tag = sending ? made.sendTag : made.recvTag;
            if (peer != kNoPeer && m_timeline.comm(rank, made.comm).id == wanted.comm &&
                (peer == kAnySource || worldRank(m_timeline, rank, made.comm, peer) == wanted.peer.value()) &&
                (tag == wanted.tag || tag == kAnyTag || wanted.tag == kAnyTag)) {
                return call;
            }
        }
        return {};
    }

    void explainReceive(CallRef receive) {
        const trace::EventDetails& asked = m_evidence.arguments(receive);
        const std::uint64_t comm = m_timeline.comm(receive.rank, asked.comm).id;
        const RankId source(worldRank(m_timeline, receive.rank, asked.comm, asked.recvPeer));
        const QString who = rankText(receive.rank);
        for (std::int32_t i = 0; i < m_timeline.rankCount(); ++i) {
            const bool mayBeSource = asked.recvPeer == kAnySource || source == RankId(i);
            if (const MaybeCall send = mayBeSource
                                           ? idleRequest(RankId(i), true, {comm, receive.rank, asked.recvTag})
                                           : MaybeCall()) {
                report(*send, receive,
                       u"Rank %1 has not started this persistent send, while rank %2 waits for its message."_s
                           .arg(rankText(RankId(i)), who));
                return;
            }
        }
        const bool anySource = asked.recvPeer == kAnySource;
        const bool meansAnySource = anySource && usesWildcards(m_timeline, receive.rank);
        const auto difference = [&](const Message& message) {
            // Any message of the job would fit a wildcard, so it must be one that its receiver never takes.
            if (anySource && message.receiver != receive.rank &&
                (!meansAnySource || message.sender == receive.rank ||
                 !m_evidence.finalizes(message.receiver))) {
                return NearDifference::Several;
            }
            const std::array differs{asked.recvTag != kAnyTag && asked.recvTag != message.tag,
                                     comm != message.commId, receive.rank != message.receiver,
                                     asked.recvPeer != kAnySource && source != message.sender};
            return std::ranges::count(differs, true) == 1
                       ? NearDifference(std::ranges::find(differs, true) - differs.begin())
                       : NearDifference::Several;
        };
        // Of equally near messages, one that fills the buffer exactly was more probably meant.
        const auto best = std::ranges::min_element(m_sent, {}, [&](const Message& message) {
            return std::pair(difference(message), message.bytes != asked.recvBytes);
        });
        if (best == m_sent.end() || difference(*best) == NearDifference::Several) {
            if (const MaybeCall send = nullPeerCall(source, true, comm, asked.recvTag)) {
                report(*send, receive,
                       u"Rank %1 sent to MPI_PROC_NULL, while rank %2 waits for a message from it."_s.arg(
                           rankText(source), who));
            }
            return;
        }
        if (isHeldUp(anySource ? best->sender : source, receive.rank)) {
            return;
        }
        const QString sender = rankText(best->sender);
        const std::array texts{
            u"Rank %1 waits for tag %2, but the pending message from rank %3 has tag %4."_s.arg(who)
                .arg(asked.recvTag)
                .arg(sender)
                .arg(best->tag),
            u"Rank %1 receives on %2, but the pending message from rank %3 is on %4."_s.arg(
                who, commText(m_timeline, receive.rank, asked.comm), sender,
                commText(m_timeline, best->sender,
                         m_evidence.arguments(originOf(*best->send, *best, true)).comm)),
            u"Rank %1 waits for a message that rank %2 sent to rank %3 instead."_s.arg(
                who, sender, rankText(best->receiver)),
            u"Rank %1 waits for %2, but the pending message is from rank %3."_s.arg(
                who, peerText(m_timeline, receive.rank, asked.comm, asked.recvPeer), sender)};
        report(receive, *best->send, texts.at(std::size_t(difference(*best))));
    }

    /// The rank's latest send or receive with this envelope, if all recent ones name MPI_PROC_NULL.
    [[nodiscard]] MaybeCall nullPeerCall(RankId rank, bool sending, std::uint64_t comm,
                                         std::int32_t tag) const {
        constexpr std::uint32_t kRecentCalls = 64;
        const std::uint32_t count = m_evidence.lastCall(rank) ? m_timeline.callCount(rank) : 0;
        MaybeCall found;
        for (std::uint32_t i = count - std::min(count, kRecentCalls); i < count; ++i) {
            const CallRef call{rank, CallIndex(i)};
            const trace::EventDetails& arguments = m_evidence.arguments(call);
            const std::int32_t peer = sending ? arguments.sendPeer : arguments.recvPeer;
            const std::int32_t own = sending ? arguments.sendTag : arguments.recvTag;
            if (peer != kNoPeer && (own == tag || own == kAnyTag || tag == kAnyTag) &&
                m_timeline.comm(rank, arguments.comm).id == comm) {
                if (peer != kProcNull) {
                    return {};
                }
                found = call;
            }
        }
        return found;
    }

    void report(CallRef suspect, CallRef partner, const QString& text) {
        m_findings.add(FindingKind::NearMatch, text, {m_evidence.side(suspect), m_evidence.side(partner)});
    }

    const Evidence& m_evidence;
    const Timeline& m_timeline;
    const std::vector<RankScan>& m_scans;
    const QVector<RankId>& m_hung;
    FindingList& m_findings;
    std::vector<Message> m_sent;
    std::vector<CallRef> m_receives;
};

/// Finds two ranks that wait for each other in the same collective function.
void findOtherCommunicators(const Evidence& evidence, const QVector<RankId>& hung, FindingList& findings) {
    const Timeline& timeline = evidence.timeline;
    std::map<CollectiveIndex, CallRef> entered;
    for (const RankId rank : hung) {
        const CallRef call = *evidence.lastCall(rank);
        if (const auto index = timeline.collectiveOf(call); index && !evidence.finalizes(rank)) {
            entered.try_emplace(*index, call);
        }
        for (const Timeline::Awaited& one : timeline.awaited(call)) {
            const Collective started =
                one.collective && !one.done ? timeline.collectives()[one.collective->value()] : Collective();
            for (const MaybeCall member : started.arrived) {
                if (member && member->rank == rank && evidence.arguments(*member).comm != kNoComm) {
                    entered.try_emplace(*one.collective, *member);
                }
            }
        }
    }
    const auto lacks = [](const Collective& collective, RankId rank) {
        const auto position =
            std::size_t(std::ranges::find(collective.members, rank) - collective.members.begin());
        return position < collective.members.size() && !collective.arrived[position];
    };
    const auto name = [&](CallRef call) {
        return commText(timeline, call.rank, evidence.arguments(call).comm);
    };
    for (auto one = entered.begin(); one != entered.end(); ++one) {
        const Collective first = timeline.collectives()[one->first.value()];
        for (auto other = std::next(one); other != entered.end(); ++other) {
            const Collective second = timeline.collectives()[other->first.value()];
            if (first.function == second.function && first.commId != second.commId &&
                lacks(first, other->second.rank) && lacks(second, one->second.rank)) {
                const auto [a, b] = std::minmax(one->second, other->second);
                findings.add(FindingKind::NearMatch,
                             u"The communicators differ: rank %1 calls %2 on %3, but rank %4 on %5."_s.arg(
                                 rankText(a.rank), evidence.nameOf(a), name(a), rankText(b.rank), name(b)),
                             {evidence.side(a), evidence.side(b)});
                return;
            }
        }
    }
}

} // namespace

void findUnmatched(const Evidence& evidence, const std::vector<RankScan>& scans, const QVector<RankId>& hung,
                   FindingList& findings) {
    UnmatchedSearch search(evidence, scans, hung, findings);
    search.findNearMatches();
    findOtherCommunicators(evidence, hung, findings);
    if (hung.isEmpty()) {
        search.findLostMessages();
    }
}

} // namespace stopline::replay
