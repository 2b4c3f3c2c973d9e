#pragma once

#include "replay/analyses/session/api/good_replays.h"
#include "replay/analyses/session/good_run/good_chain.h"

namespace stopline::replay {

class SearchOperation;

/// Returns true only if the good data in that message changes nothing that its receiver sends, writes or
/// keeps.
Task<bool> isHarmless(const SearchOperation& search, GoodChain& good, const QString& recording,
                      const compare::Difference& difference);
/// Does the same for a message or a collective, but its receiver may keep other data.
Task<bool> isUnused(const SearchOperation& search, GoodChain& good, const QString& recording,
                    const compare::Difference& difference);

/// Tests the verdict on a chain that is compared with a good run. The log still delivers the old messages, so
/// an experiment covers the chain's part in one rank. GoodRunCompanion owns it.
class VerdictTest {
  public:
    VerdictTest(const SearchOperation& search, GoodChain& good) : m_search(search), m_good(good) {}

    /// Call it for a new chain, which may start at a differing message.
    void begin(const GoodRun& good, const std::optional<compare::Difference>& difference);
    /// Among the differing operands of the last link, suggests the one whose good value brings the result
    /// closest to the good one. `choice` has led to that link, here and in the next function.
    Task<OriginChain> chooseOperand(OriginChain chain, const OriginChain& good, OriginChoice choice) const;
    void addLink(const OriginChain& chain, const OriginChain& good, const OriginChoice& choice);
    /// Confirms or withdraws the chain's verdict, or leaves it a lead.
    Task<OriginChain> judge(OriginChain chain, const OriginChain& good);

    /// Returns the repair of the latest verdict with an experiment.
    [[nodiscard]] const ChainRepair& repair() const { return m_repair; }

  private:
    /// The chain's part in one rank.
    struct Leg {
        RankId rank;
        experiment::Witness witness;
        Scalar good; ///< The good value of the witness.
        /// This corrects the operand that is followed from its earliest statement.
        experiment::Change firstRead = {};
    };
    /// Completes "rank N ..." if the change brings the witness closer to its good value; otherwise it is
    /// empty.
    Task<QString> effectOf(const Leg& leg, const experiment::Change& change);

    const SearchOperation& m_search;
    GoodChain& m_good;
    QString m_recording;
    std::optional<compare::Difference> m_difference;
    std::vector<Leg> m_legs;
    ChainRepair m_repair;
};

} // namespace stopline::replay
