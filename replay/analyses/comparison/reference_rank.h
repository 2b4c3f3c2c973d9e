#pragma once

#include "replay/analyses/comparison/operation_reader.h"
#include "replay/analyses/comparison/restart/restart.h"

#include <set>

namespace stopline::compare {

/// One rank of the good run. It hands out the counterparts of the bad run's operations, and looks ahead by a
/// bounded number of operations. The run must outlive it.
class ReferenceRank {
  public:
    static constexpr std::uint64_t kWindow = 1 << 16;

    ReferenceRank(RunSource& run, RankId rank, const QStringList& ignored, const RankAlignment& alignment)
        : m_reader(run, rank, ignored, alignment.skippedGood), m_comms(alignment.goodComms),
          m_cutOff(run.ending(rank) == RankEnding::CutOff) {}

    /// Returns the counterpart of an operation that the program starts. It must be the next one, unless
    /// `anyOrder` is set. Ignored operations without a counterpart are passed over.
    [[nodiscard]] std::optional<Operation> takeStarted(const Operation& operation, bool anyOrder);
    /// Call it after takeStarted() has failed. Returns true if the counterpart may be in the part of the
    /// recording that is cut off.
    [[nodiscard]] bool mayBeCutOff(const Operation& operation, bool anyOrder);
    /// Returns the first started operation that has not been taken and is not ignored. The result is null if
    /// there is none.
    [[nodiscard]] const Operation* nextStarted();
    /// Returns the first delivery, result or input with this key. One whose data has the hash is preferred,
    /// because receives need not complete in the order in which they matched.
    [[nodiscard]] std::optional<Operation> takeData(const Operation::Key& badKey,
                                                    std::optional<std::uint64_t> hash = {});

    [[nodiscard]] const OperationReader& reader() const { return m_reader; }

  private:
    using Queue = std::map<std::uint64_t, Operation>; ///< It is indexed by serial number.

    [[nodiscard]] Operation::Key goodKey(Operation::Key key) const;
    /// Returns false at the end of the rank or of the window.
    bool readAhead();
    [[nodiscard]] const Operation* firstStarted();
    [[nodiscard]] std::optional<std::uint64_t> firstWith(const Operation::Key& key,
                                                         std::uint64_t from = 0) const;
    Operation remove(Queue& queue, std::uint64_t serial);

    OperationReader m_reader;
    std::map<std::uint64_t, std::uint64_t> m_comms; ///< RankAlignment::goodComms
    bool m_cutOff;
    Queue m_started;
    Queue m_data;
    std::set<std::pair<Operation::Key, std::uint64_t>> m_index; ///< This indexes both queues.
    std::set<std::uint64_t> m_barriers; ///< The started operations that nothing is matched across.
    std::uint64_t m_read = 0;
    std::uint64_t m_position = 0; ///< The highest serial number that was taken.
};

} // namespace stopline::compare
