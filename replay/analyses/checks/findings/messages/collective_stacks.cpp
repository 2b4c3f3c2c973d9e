#include "replay/analyses/checks/findings/messages/collective_stacks.h"

#include "replay/model/describe/argument_words.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

int CollectiveStacks::numberOf(CallRef call) {
    const UserStack& stack = m_evidence.stackOf(call);
    const auto [known, isNew] = m_numbers.try_emplace(&stack);
    if (isNew) {
        QString key;
        for (const FindingSource& frame : stack.frames) {
            key += frame.key() + u'\n';
        }
        known->second = m_numbersByKey.try_emplace(key, int(m_numbersByKey.size())).first->second;
    }
    return known->second;
}

void CollectiveStacks::add(const Collective& collective) {
    constexpr std::size_t kMostStacks = 4;
    Communicator& comm = m_communicators[collective.commId];
    std::vector<Member> members;
    bool complete = true;
    for (const MaybeCall call : collective.arrived) {
        complete = complete && call;
        // The calls of several threads have no order, and MPI_Init has only one place in each program.
        if (!call || call->call.value() == 0 || m_evidence.timeline.hasThreads(call->rank) ||
            m_evidence.classOf(*call) == trace::CallClass::Finalize) {
            continue;
        }
        const Member member{*call, numberOf(*call), collective.root == call->rank};
        comm.used.emplace(call->rank, member.stack, member.root);
        if (members.size() < kMostStacks && std::ranges::count(members, member.stack, &Member::stack) == 0) {
            members.push_back(member);
        }
    }
    ++m_position;
    comm.mismatched = comm.mismatched || collective.mismatch;
    if (comm.mismatched || members.empty()) {
        return;
    }
    // Members that are one call apart agree only while they repeat a call.
    if (complete && members.size() == 1 &&
        std::ranges::count(comm.previous, members.front().stack, &Member::stack) == 0) {
        comm.pairs.clear();
    }
    for (auto one = members.begin(); one != members.end(); ++one) {
        for (auto other = std::next(one); other != members.end(); ++other) {
            ++comm.pairs.try_emplace({one->stack, other->stack}, Pair{*one, *other, m_position, 0})
                  .first->second.count;
        }
    }
    comm.previous = std::move(members);
}

std::optional<std::pair<FindingSource, FindingSource>> CollectiveStacks::forkOf(const Pair& pair) const {
    const CallStack& one = m_evidence.stackOf(pair.one.call).frames;
    const CallStack& other = m_evidence.stackOf(pair.other.call).frames;
    if (one.empty() || other.empty() ||
        (std::min(one.size(), other.size()) == 1 && one.front().key() == other.front().key())) {
        return std::nullopt;
    }
    const auto [a, b] = std::mismatch(
        one.rbegin(), std::prev(one.rend()), other.rbegin(), std::prev(other.rend()),
        [](const FindingSource& left, const FindingSource& right) { return left.key() == right.key(); });
    return std::pair(*a, *b);
}

void CollectiveStacks::report(const QVector<RankId>& hung, FindingList& findings) const {
    const Pair* best = nullptr;
    bool sure = false;
    for (const auto& [id, comm] : m_communicators) {
        for (const auto& [stacks, pair] : comm.pairs) {
            const auto fork = forkOf(pair);
            if (!fork || !(hung.contains(pair.one.call.rank) || hung.contains(pair.other.call.rank))) {
                continue;
            }
            // Programs also call one collective from two branches. Then neither rank uses the other's.
            const bool shared = comm.used.contains({pair.one.call.rank, pair.other.stack, pair.one.root}) ||
                                comm.used.contains({pair.other.call.rank, pair.one.stack, pair.other.root});
            const bool rootsBranch = pair.one.root || pair.other.root;
            if ((shared || (pair.count == 1 && !rootsBranch)) &&
                (best == nullptr || std::pair(!shared, pair.position) < std::pair(!sure, best->position))) {
                best = &pair;
                sure = shared;
            }
        }
    }
    if (const auto fork = best != nullptr ? forkOf(*best) : std::nullopt) {
        const CallRef one = best->one.call;
        const CallRef other = best->other.call;
        const QString comm = commText(m_evidence.timeline, one.rank, m_evidence.arguments(one).comm);
        findings
            .add(
                FindingKind::NearMatch,
                u"Before the hang, %1%2 first matched calls from different stacks: rank %3 came from %4, but "
                u"rank %5 from %6."_s.arg(m_evidence.nameOf(one), comm.isEmpty() ? comm : u" on "_s + comm,
                                          rankText(one.rank), fork->first.shortText(), rankText(other.rank),
                                          fork->second.shortText()),
                {m_evidence.side(one), m_evidence.side(other)})
            .level = sure ? FindingLevel::Warning : FindingLevel::Note;
    }
}

} // namespace stopline::replay
