// The conditions that a call waits for.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <vector>

namespace stopline::replay {

/// The reasons why a rank that seems to wait might still go on.
struct WaitDoubts {
    /// This is the size of a send that MPI may still buffer without a receive, or 0 if there is none. Such a
    /// send is in standard mode, and is not large for every transport.
    std::uint64_t bufferedBytes = 0;
    /// The call is a collective with a list of pieces, and MPI may let members with empty pieces go on.
    bool emptyPiece = false;
    bool neighbours = false; ///< The call is a neighbourhood collective, whose neighbours are not recorded.
    bool fence = false;      ///< The call is a fence with MPI_MODE_NOPRECEDE.
    /// MPI_Win_start and MPI_Win_lock may return before the other rank has done its part.
    bool opensEarly = false;
    /// The call is made under a lock. Its rank may hold that lock in place of the presumed holder.
    bool hasLock = false;

    void add(const WaitDoubts& other);
};

using RankList = std::span<const std::int32_t>;

/// One condition of a wait: one of these ranks has to act, or with `needsAll` each of them. The ranks that
/// wait in one collective share their list. Work that is done once per list therefore stays linear in the
/// size of the job.
struct SharedClause {
    static constexpr std::int32_t kNobody = -2;
    using ListId = std::pair<const std::int32_t*, std::size_t>;

    RankList ranks; ///< A RankLists owns the list.
    WaitDoubts doubts = {};
    bool needsAll = false;
    std::int32_t except = kNobody; ///< This is the waiting rank, if it does not count.

    [[nodiscard]] ListId list() const { return {ranks.data(), ranks.size()}; }
    [[nodiscard]] bool empty() const { return ranks.empty() || (ranks.size() == 1 && ranks[0] == except); }
    [[nodiscard]] bool contains(std::int32_t rank) const;
};

/// Returns all ranks that the clauses name, in order.
[[nodiscard]] std::vector<std::int32_t> ranksOfClauses(std::span<const SharedClause> clauses);

/// Owns the rank lists that clauses refer to, and so must outlive those clauses.
class RankLists {
  public:
    /// Together with a collective or a communicator, a role names a list.
    enum class Role : std::uint8_t { Senders, Members, AbsentNeighbours, NeededPositions, Needed, Job };

    RankLists() = default;
    RankLists(const RankLists&) = delete;
    RankLists& operator=(const RankLists&) = delete;

    [[nodiscard]] RankList keep(std::vector<std::int32_t> ranks);
    /// Returns the list with this name. `make` is called only the first time.
    [[nodiscard]] RankList shared(Role role, std::uint64_t of,
                                  const std::function<std::vector<std::int32_t>()>& make);
    /// Returns a clause that any rank of these clauses can meet.
    [[nodiscard]] SharedClause anyOf(std::span<const SharedClause> clauses);

  private:
    std::deque<std::vector<std::int32_t>> m_lists;
    std::map<std::pair<Role, std::uint64_t>, RankList> m_shared;
};

} // namespace stopline::replay
