// The conditions that a call waits for.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <vector>

namespace stopline::replay {

/// What would let a rank go on that seems to wait.
struct WaitDoubts {
    /// Bytes of a send that MPI may yet take along without a receive (standard mode, and not large for every
    /// transport); 0: of none.
    std::uint64_t bufferedBytes = 0;
    bool emptyPiece =
        false; ///< a collective with a list of pieces, where MPI may let those go on who have none
    bool neighbours = false; ///< a collective of neighbours, and who they are is not recorded
    bool fence = false;      ///< a fence that nothing precedes (MPI_MODE_NOPRECEDE)
    bool opensEarly = false; ///< MPI_Win_start or _lock: may return before the other rank has done its part
    /// What is done under a lock: its rank may have it, and not the one that is taken for its holder.
    bool hasLock = false;

    void add(const WaitDoubts& other);
};

using RankList = std::span<const std::int32_t>;

/// One of these ranks has to do something, or each of them. The ranks that wait in one collective share their
/// list. Work that is done once per list therefore stays linear in the size of the job.
struct SharedClause {
    static constexpr std::int32_t kNobody = -2;
    using ListId = std::pair<const std::int32_t*, std::size_t>;

    RankList ranks; ///< owned by a RankLists
    WaitDoubts doubts = {};
    bool needsAll = false;
    std::int32_t except = kNobody; ///< the waiting rank, if it does not count

    [[nodiscard]] ListId list() const { return {ranks.data(), ranks.size()}; }
    [[nodiscard]] bool empty() const { return ranks.empty() || (ranks.size() == 1 && ranks[0] == except); }
    [[nodiscard]] bool contains(std::int32_t rank) const;
};

/// All ranks that the clauses name, in order.
[[nodiscard]] std::vector<std::int32_t> ranksOfClauses(std::span<const SharedClause> clauses);

/// Owns the lists of clauses.
class RankLists {
  public:
    /// With a collective or a communicator, it names a list.
    enum class Role : std::uint8_t { Senders, Members, AbsentNeighbours, NeededPositions, Needed, Job };

    RankLists() = default;
    RankLists(const RankLists&) = delete;
    RankLists& operator=(const RankLists&) = delete;

    [[nodiscard]] RankList keep(std::vector<std::int32_t> ranks);
    /// `make` is called the first time only.
    [[nodiscard]] RankList shared(Role role, std::uint64_t of,
                                  const std::function<std::vector<std::int32_t>()>& make);
    /// A clause that any rank of these clauses can meet.
    [[nodiscard]] SharedClause anyOf(std::span<const SharedClause> clauses);

  private:
    std::deque<std::vector<std::int32_t>> m_lists;
    std::map<std::pair<Role, std::uint64_t>, RankList> m_shared;
};

} // namespace stopline::replay
