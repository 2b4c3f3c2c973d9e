#pragma once

#include "replay/analyses/comparison/judge.h"
#include "replay/analyses/comparison/started_pair.h"

namespace stopline::compare {

/// Keeps the collectives of the bad run that are under way, and compares their results. The log has only
/// hashes of the contributions, which tell whose contribution differs. It lives for one comparison. The judge
/// must outlive it.
class CollectiveComparer {
  public:
    /// A member's result in the good run.
    struct GoodResult {
        RankId rank;
        const Operation& result;
        RankSource& source;
    };

    explicit CollectiveComparer(Judge& judge) : m_judge(judge) {}

    /// Returns true if the last member has now arrived.
    bool arrive(StartedPair member);
    /// Returns whether all calls that the result can depend on have been seen.
    [[nodiscard]] bool canComplete(const Operation& result) const;
    /// Returns the call that `rank` has started the collective with. The result is null if it has not been
    /// seen.
    [[nodiscard]] const StartedPair* memberOf(RankId rank, const Operation& result) const;
    /// Returns the Lamport time at which the rank has the result. `good` may be null.
    std::uint64_t complete(RankId rank, const Operation& result, RankSource& source, const GoodResult* good);
    /// Judges the collectives that have not completed.
    void finish();
    /// Returns the sites of results that have another size for no other reported reason.
    [[nodiscard]] const std::set<QString>& resized() const { return m_resized; }

  private:
    struct Instance {
        std::size_t size = 0;
        std::map<RankId, StartedPair> members = {};
        std::size_t completed = 0;
        std::uint64_t time = 0; ///< The Lamport time of the latest arrival.
        bool compared = false;
        /// It is true if a size or a result has differed, if only within the tolerance.
        bool explained = false;
        bool reported = false;
    };
    using Key = std::pair<std::uint64_t, std::uint64_t>; ///< communicator and ordinal

    void compareResults(Instance& instance, RankId rank, const Operation& result, RankSource& source,
                        const GoodResult& good);
    [[nodiscard]] Difference ofReduction(const Instance& instance, const StartedPair& own,
                                         const Operation& result, std::uint64_t offset) const;
    [[nodiscard]] static Difference ofBlock(const Instance& instance, const StartedPair& own,
                                            const Operation& result, std::uint64_t offset);
    void close(const Instance& instance);

    Judge& m_judge;
    std::map<Key, Instance> m_open;
    std::set<QString> m_resized;
};

} // namespace stopline::compare
