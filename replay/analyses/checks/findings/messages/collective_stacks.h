#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

#include <set>

namespace stopline::replay {

/// Finds where the ranks of a hang got out of step. MPI matches the collectives of a communicator by their
/// order, so after one rank has skipped a call, calls from different places match. FindingAnalysis owns it.
class CollectiveStacks {
  public:
    explicit CollectiveStacks(const Evidence& evidence) : m_evidence(evidence) {}

    /// Takes the collectives in their order.
    void add(const Collective& collective);
    void report(const QVector<RankId>& hung, FindingList& findings) const;

  private:
    struct Member {
        CallRef call;
        int stack; ///< This number is equal for equal stacks on all ranks.
        bool root;
    };
    struct Pair {
        Member one;
        Member other;
        std::uint64_t position; ///< The position among all collectives.
        std::uint64_t count;
    };
    struct Communicator {
        /// Each entry has a rank, a stack, and whether the rank was the root.
        std::set<std::tuple<RankId, int, bool>> used;
        std::map<std::pair<int, int>, Pair> pairs; ///< The pairs since the members were last in step.
        std::vector<Member> previous; ///< There is one member for each stack of the last collective.
        bool mismatched = false;
    };

    [[nodiscard]] int numberOf(CallRef call);
    /// Returns the outermost frames in which the stacks differ. Returns nothing if too little of them is
    /// known.
    [[nodiscard]] std::optional<std::pair<FindingSource, FindingSource>> forkOf(const Pair& pair) const;

    const Evidence& m_evidence;
    std::map<const UserStack*, int> m_numbers;
    std::map<QString, int> m_numbersByKey;
    std::map<std::uint64_t, Communicator> m_communicators;
    std::uint64_t m_position = 0;
};

} // namespace stopline::replay
