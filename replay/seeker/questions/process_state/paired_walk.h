#pragma once

#include "replay/seeker/questions/process_state/roots.h"
#include "replay/seeker/questions/process_state/runtime_blocks.h"

#include <deque>
#include <functional>

namespace stopline::verify {

/// A root, or a heap block with its counterpart in the replay.
struct Object {
    static constexpr std::size_t kNone = SIZE_MAX;

    Address live = 0; ///< This and `replayed` are multiples of 8.
    Address replayed = 0;
    std::uint64_t size = 0;
    std::size_t root = 0;
    std::size_t parent = kNone; ///< the object whose pointer has led here
    Address slot = 0;           ///< the live address of that pointer
    Address entry = 0;          ///< its live value
};

/// Follows the same pointers in two processes. It therefore finds only blocks that the program can reach, and
/// their addresses may differ. MemoryDifferences runs it. Both processes must stand still meanwhile.
class PairedWalk {
  public:
    struct Observer {
        /// A word at an offset in the current object differs, and is no pair of corresponding pointers.
        std::function<void(const Object&, std::uint64_t offset, std::uint64_t live, std::uint64_t replayed)>
            differs;
        /// An object is complete. A block can come again with another counterpart, until one was equal.
        std::function<void(std::size_t number, const Object&)> completed;
        std::function<void()> tick;
    };

    PairedWalk(ProcessView& live, ProcessView& replayed, const std::vector<Root>& roots, Observer observer)
        : m_live(live), m_replayed(replayed), m_roots(roots), m_observer(std::move(observer)) {}

    /// Returns the objects, which each follow their parents.
    std::deque<Object> run();
    [[nodiscard]] std::uint64_t comparedBytes() const { return m_comparedBytes; }

  private:
    struct Pairings {
        std::array<Address, 3> replayed{};
        bool equal = false;
    };
    void drain();
    void visit(std::size_t number);
    /// False if the values are no corresponding pointers.
    bool follow(std::size_t parent, Address slot, Address live, Address replayed);
    /// Notes a new counterpart of a block. Stale pointers give it many, so only the closest ones are
    /// compared.
    bool admit(Range block, Address counterpart);
    /// The bytes at the start of a block that no object covers yet. The blocks in a mapping of the program
    /// overlap.
    std::uint64_t claim(Range live, Range replayed);
    [[nodiscard]] bool belongsToRuntime(Range block, const Root& root) const;

    ProcessView& m_live;
    ProcessView& m_replayed;
    const std::vector<Root>& m_roots;
    Observer m_observer;
    RuntimeBlocks m_runtime{m_live};
    std::deque<Object> m_objects;
    std::size_t m_visited = 0;
    std::unordered_map<Address, Pairings> m_pairings; ///< by live block
    /// The ends of the objects that start at a page: by the distance to their counterparts, and by their
    /// starts.
    std::map<Address, std::map<Address, Address>> m_claimed;
    std::uint64_t m_comparedBytes = 0;
};

} // namespace stopline::verify
