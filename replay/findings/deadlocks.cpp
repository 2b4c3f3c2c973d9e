#include "replay/findings/deadlocks.h"

#include "replay/findings/collective_check.h"
#include "replay/findings/wait_graph.h"
#include "replay/timeline/rank_end.h"
#include "replay/timeline/wait_circles.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

class DeadlockSearch {
  public:
    explicit DeadlockSearch(const Evidence& evidence)
        : m_evidence(evidence), m_timeline(evidence.timeline), m_ranks(evidence.ranks.size()) {
        for (std::int32_t i = 0; i < m_timeline.rankCount(); ++i) {
            examine(RankId(i), m_ranks[std::size_t(i)]);
        }
        for (bool changed = true; changed;) {
            changed = false;
            for (State& rank : m_ranks) {
                if (!rank.clauses.empty() && std::ranges::all_of(rank.clauses, [this](const WaitClause& one) {
                        return canBeMet(one);
                    })) {
                    rank.clauses.clear();
                    changed = true;
                }
            }
        }
    }

    Deadlock report(FindingList& findings) const {
        Deadlock found;
        WaitGraph graph;
        for (std::int32_t i = 0; i < m_timeline.rankCount(); ++i) {
            const RankId rank(i);
            if (const QVector<RankId> awaited = awaitedBy(m_ranks[std::size_t(i)]); !awaited.isEmpty()) {
                const CallRef call = *m_evidence.lastCall(rank);
                found.ranks << rank;
                found.threadMayHelp = found.threadMayHelp ||
                                      (!m_evidence.finalizes(rank) && mayGetHelpFromThread(m_evidence, rank));
                graph.add(m_evidence.side(call), awaited, detailOf(call));
            }
        }
        // Waiting in MPI_Finalize for a rank that skips it is no second defect.
        if (std::ranges::all_of(found.ranks, [this](RankId rank) { return m_evidence.finalizes(rank); })) {
            return {};
        }
        for (const RankId rank : graph.awaited()) {
            if (m_ranks[std::size_t(rank.value())].gone) {
                FindingSide side = m_evidence.lastSide(rank);
                side.action = m_evidence.finalizes(rank) ? u"finished"_s : u"exited without MPI_Finalize"_s;
                graph.add(side, {});
            }
        }
        graph.report(FindingKind::Deadlock,
                     found.threadMayHelp ? u"Deadlock, unless another thread calls MPI: %1."_s
                                         : u"Deadlock: %1."_s,
                     {u"waits"_s, u"wait"_s}, findings);
        return found;
    }

  private:
    struct State {
        std::vector<WaitClause> clauses; ///< empty: it does not wait
        bool gone = false;
    };

    void examine(RankId rank, State& state) {
        using Activity = Evidence::Activity;
        const MaybeCall call = m_evidence.lastCall(rank);
        const Activity activity = m_evidence.activity(rank);
        const RankEnd* end = m_timeline.endOf(rank);
        if (!call || m_timeline.brokenOff(rank)) {
            return;
        }
        // Ranks that wait for one that crashed or aborted are victims, so that one counts as free.
        state.gone = activity == Activity::Exiting ||
                     (m_evidence.finalizes(rank) && m_evidence.finished(*call)) ||
                     (end != nullptr && end->kind == RankEnd::Kind::ExitWithoutFinalize);
        if (state.gone || (end != nullptr && end->kind != RankEnd::Kind::Exit) ||
            activity == Activity::Free || m_evidence.finished(*call) ||
            (m_timeline.hasThreads(rank) && !m_evidence.finalizes(rank))) {
            return;
        }
        if (activity != Activity::Stuck && mayAwaitCancellation(*call)) {
            return;
        }
        state.clauses = m_timeline.waits(*call);
        if (activity != Activity::Stuck) {
            std::erase_if(state.clauses, [](const WaitClause& clause) {
                const WaitDoubts& doubts = clause.doubts;
                return doubts.emptyPiece || doubts.neighbours || doubts.fence || doubts.opensEarly ||
                       doubts.hasLock;
            });
        } else if (state.clauses.empty()) {
            explainStay(*call, state);
        }
        for (const Timeline::Awaited& one : openWorkOf(*call)) {
            const Message message = one.message ? m_timeline.messages()[one.message->value()] : Message();
            if (message.sender == rank && message.state == MessageState::Unreceived &&
                wildcardMayTake(message, activity == Activity::Stuck)) {
                std::erase_if(state.clauses, [&](const WaitClause& clause) {
                    return std::ranges::count(clause.ranks, message.receiver.value()) > 0;
                });
            }
        }
    }

    [[nodiscard]] std::vector<Timeline::Awaited> openWorkOf(CallRef call) const {
        std::vector<Timeline::Awaited> open = m_timeline.awaited(call);
        for (const MessageIndex message : m_timeline.messagesOf(call)) {
            open.push_back({message, std::nullopt, false});
        }
        if (const auto collective = m_timeline.collectiveOf(call)) {
            open.push_back({std::nullopt, collective, false});
        }
        return open;
    }

    /// The timeline learns of a cancellation only when the wait returns.
    [[nodiscard]] bool mayAwaitCancellation(CallRef call) const {
        constexpr std::uint32_t kRecentCalls = 1024;
        const std::uint32_t end = m_evidence.classOf(call) == trace::CallClass::Wait ? call.call.value() : 0;
        for (std::uint32_t i = end - std::min(end, kRecentCalls); i < end; ++i) {
            if (m_evidence.classOf({call.rank, CallIndex(i)}) == trace::CallClass::Cancel) {
                return true;
            }
        }
        return false;
    }

    /// The timeline matches a wildcard receive only when it completes. If there are more messages than such
    /// receives, a sender that is stuck is one of those left over.
    [[nodiscard]] bool wildcardMayTake(const Message& sent, bool stuck) {
        if (m_openByReceiver.empty()) {
            for (const MessageIndex index : m_timeline.openMessages()) {
                const Message message = m_timeline.messages()[index.value()];
                if (message.state == MessageState::Unreceived ||
                    (message.state == MessageState::Unsent &&
                     (message.wildcardSource || message.wildcardTag))) {
                    m_openByReceiver[{message.receiver, message.state}].push_back(message);
                }
            }
        }
        const auto fits = [](const Message& receive, const Message& send) {
            return receive.commId == send.commId &&
                   (receive.wildcardSource || receive.sender == send.sender) &&
                   (receive.wildcardTag || receive.tag == send.tag);
        };
        const std::vector<Message>& receives = m_openByReceiver[{sent.receiver, MessageState::Unsent}];
        const auto first =
            std::ranges::find_if(receives, [&](const Message& one) { return fits(one, sent); });
        return first != receives.end() &&
               (!stuck || std::ranges::count_if(m_openByReceiver[{sent.receiver, MessageState::Unreceived}],
                                                [&](const Message& one) { return fits(*first, one); }) <=
                              std::ssize(receives));
    }

    /// The call could have returned by buffering, but it stays. So it waits for one of those that MPI may
    /// wait for.
    void explainStay(CallRef call, State& state) {
        const trace::CallClass kind = m_evidence.classOf(call);
        if (kind == trace::CallClass::Init || kind == trace::CallClass::Finalize || trace::isPoll(kind) ||
            trace::createsRequest(kind)) {
            return;
        }
        WaitClause clause;
        for (const Timeline::Awaited& one : openWorkOf(call)) {
            if (one.collective && !one.done) {
                addMembers(*one.collective, call.rank, clause);
            } else if (one.message && !one.done) {
                const Message message = m_timeline.messages()[one.message->value()];
                if (message.state == MessageState::Posted) {
                    return; // a transfer is under way
                }
                if (message.state == MessageState::Unreceived) {
                    clause.ranks.push_back(message.receiver.value());
                }
            }
        }
        if (!clause.ranks.empty()) {
            state.clauses.push_back(clause);
        }
    }

    void addMembers(CollectiveIndex index, RankId waiting, WaitClause& clause) {
        const Collective& collective = m_timeline.collectives()[index.value()];
        const auto [mismatch, isNew] = m_mismatched.try_emplace(index);
        if (isNew) {
            FindingList differences;
            compareCollective(m_evidence, {}, collective, differences);
            mismatch->second = differences.hasErrors();
        }
        for (std::size_t i = 0; i < collective.members.size() && !collective.early; ++i) {
            if (collective.members[i] != waiting && (mismatch->second || !collective.arrived[i])) {
                clause.ranks.push_back(collective.members[i].value());
            }
        }
    }

    [[nodiscard]] bool canBeMet(const WaitClause& clause) const {
        return std::ranges::any_of(clause.ranks, [this](std::int32_t rank) {
            const auto index = std::size_t(rank);
            return index >= m_ranks.size() || (!m_ranks[index].gone && m_ranks[index].clauses.empty());
        });
    }

    [[nodiscard]] QVector<RankId> awaitedBy(const State& state) const {
        QVector<RankId> ranks;
        for (const WaitClause& clause : state.clauses) {
            if (!canBeMet(clause)) {
                std::ranges::transform(clause.ranks, std::back_inserter(ranks),
                                       [](std::int32_t rank) { return RankId(rank); });
            }
        }
        return ranks;
    }

    [[nodiscard]] QString detailOf(CallRef call) const {
        const auto index = m_timeline.collectiveOf(call);
        if (!index || m_evidence.finalizes(call.rank)) {
            return m_evidence.classOf(call) == trace::CallClass::Send
                       ? u"%1 bytes"_s.arg(m_evidence.arguments(call).sendBytes)
                       : QString();
        }
        const Collective& collective = m_timeline.collectives()[index->value()];
        std::size_t entered = 0;
        for (const MaybeCall member : collective.arrived) {
            entered += member ? 1 : 0;
        }
        return collective.mismatch || entered == collective.members.size()
                   ? QString()
                   : u"entered by %1 of %2 ranks"_s.arg(entered).arg(collective.members.size());
    }

    const Evidence& m_evidence;
    const Timeline& m_timeline;
    std::vector<State> m_ranks;
    std::map<CollectiveIndex, bool> m_mismatched;
    std::map<std::pair<RankId, MessageState>, std::vector<Message>> m_openByReceiver;
};

} // namespace

Deadlock findDeadlock(const Evidence& evidence, FindingList& findings) {
    return DeadlockSearch(evidence).report(findings);
}

} // namespace stopline::replay
