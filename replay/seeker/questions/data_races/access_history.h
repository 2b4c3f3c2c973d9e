#pragma once

#include "replay/seeker/mechanisms/translation/thread_stream.h"
#include "replay/seeker/questions/data_races/strands.h"

#include <array>
#include <functional>
#include <map>

namespace stopline::races {

using translation::SiteId;

struct Access {
    SiteId site = 0;
    Time time = 0;
    std::uint32_t thread = 0;
    std::uint32_t steps = 0; ///< see EventRecord
    Chain chain = 0;
    std::uint8_t bytes = 0; ///< one bit for each byte of its cell
    bool writes : 1 = false;
    bool isAtomic : 1 = false;
};

/// Keeps the accesses to each cell of memory with which a later one can still race. A cell holds the number
/// of an immutable list. Most elements of an array have the same history, and so share their list and its
/// checks. RaceDetector owns it.
class AccessHistory {
  public:
    /// It gets at least the first address at which two sites race.
    using Reporter = std::function<void(const Access& earlier, const Access& later, Address address)>;
    /// `count` pieces of memory.
    struct Pieces {
        Address first = 0;
        std::uint64_t bytes = 0;
        std::uint64_t count = 1;
        std::uint64_t stride = 0;

        [[nodiscard]] Address end() const { return first + (count - 1) * stride + bytes; }
    };

    explicit AccessHistory(Reporter report) : m_report(std::move(report)) {}

    /// With `isShared`, the strand's own earlier accesses can race with this one; see Strand::share.
    void add(const Strand& strand, const Access& access, const Pieces& pieces, bool isShared);
    /// Forgets the accesses to memory that gets a new owner.
    void clear(Address begin, Address end);
    /// All accesses up to this time have happened before all later ones.
    void forgetUntil(Time time) { m_horizon = time; }
    [[nodiscard]] std::uint64_t bytes() const {
        return m_pages.size() * sizeof(Page) + m_nodes.size() * sizeof(Node);
    }

  private:
    using List = std::uint32_t; ///< an index of a node; 0 is the empty list
    static constexpr Address kCellBytes = 4;
    static constexpr Address kPageBytes = 1 << 14;
    static constexpr std::size_t kLeastNodes = 1 << 18;
    using Page = std::array<List, kPageBytes / kCellBytes>;
    struct Node {
        Access access;
        List next = 0;
    };
    struct Change {
        Time time = 0;
        std::uint32_t key = 0; ///< the site and the bytes
        List from = 0;
        List to = 0;
    };
    struct Visit {
        const Strand& strand;
        const Access& access; ///< without its time, chain and bytes
        bool isShared;
        List from = UINT32_MAX; ///< the latest change of a whole cell
        List to = 0;
    };

    [[nodiscard]] List* cellAt(Address address);
    template <std::size_t Count>
    void addCells(Visit& visit, List* cells, Address address);
    template <std::size_t Count>
    bool addAligned(Visit& visit, const Pieces& pieces);
    void addPiece(Visit& visit, Address begin, Address end);
    [[nodiscard]] List changed(Visit& visit, List from, Address cell, std::uint8_t bytes);
    [[nodiscard]] List extended(const Visit& visit, List from, Address cell, std::uint8_t bytes);
    void collectGarbage();

    Reporter m_report;
    Time m_horizon = 0;
    std::map<Address, Page> m_pages; ///< by number
    std::vector<std::pair<Address, List*>> m_recentPages{1 << 14};
    std::vector<Node> m_nodes{1}; ///< a node follows the rest of its list
    std::size_t m_mostNodes = kLeastNodes;
    std::vector<Change> m_changes{1 << 14};
    std::vector<Access> m_kept;
};

} // namespace stopline::races
