#pragma once

#include "replay/seeker/questions/process_state/memory_names.h"
#include "replay/seeker/questions/process_state/variable_names.h"

#include <set>

namespace stopline::verify {

/// A pointer this near to the start of a block may still stand for all of it.
inline constexpr std::uint64_t kMostAlignment = 64;

/// It is no variable of an inlined library function, and no temporary of the compiler.
[[nodiscard]] bool isUsersVariable(const Root& root);

/// Finds the expressions that lead from variables to some addresses of a stopped process, breadth first. Only
/// words that are declared as pointers count, because padding and unset memory hold stale addresses. It lives
/// for one search, and the process must stand still meanwhile.
class AddressNamer {
  public:
    struct Target {
        Address address = 0;
        Range block; ///< A pointer into this leads to the address. If it is empty, only variables are wanted.
        Address anchor = 0; ///< of many pointers in one object, those just below this are preferred
        Range slack = {};   ///< A pointer into this range leads to the address too.
    };
    struct Candidate {
        std::size_t target = 0;
        const Root* root = nullptr;
        VariableNames::Named element; ///< at the address
        std::string pointer = {};     ///< the last one on the way; empty if the root itself holds the address
        Address start = 0;            ///< its value, or the root's address
        int depth = 0;                ///< the number of pointers on the way
    };
    using Visitor = std::function<void(Candidate)>;
    struct Reach {
        bool leavesHeap = false; ///< follows pointers into stacks, statics and unknown allocators
        std::size_t mostPerPiece =
            SIZE_MAX; ///< pointers followed from a block, besides those that are targets
        BlockInChunk inChunk = {};
    };

    AddressNamer(ProcessView& process, debuginfo::ProcessImage& image, std::vector<Root> roots, Reach reach,
                 std::function<void()> tick);

    [[nodiscard]] const std::vector<Root>& roots() const { return m_roots; }
    /// The part of a root at an address, which may lie beyond an array's bounds.
    [[nodiscard]] Candidate inRoot(std::size_t root, Address address);
    [[nodiscard]] std::string uniqueName(const VariableNames::Named& named) {
        return m_names.uniqueName(named);
    }
    /// Visits the candidates from a root's own pointers, and queues the memory behind them.
    void scanRoot(std::size_t root, std::span<const Target> targets, const Visitor& visit) {
        scan({root, 0, m_roots[root].size, 0}, targets, visit);
    }
    /// Scans the next piece in the queue. False if nothing is left, or after about a second of work.
    bool advance(std::span<const Target> targets, const Visitor& visit);
    /// The next piece is as near to the variables as the last fruitful one, and so may give a nearer row.
    [[nodiscard]] bool isInLevel() const {
        return !m_queue.empty() && m_queue.front().depth == m_depth && m_depth != 0;
    }

  private:
    /// Offsets in an object.
    struct Piece {
        std::size_t object;
        std::uint64_t begin;
        std::uint64_t end;
        int depth;
        bool isTable = false; ///< its elements are pointers
    };
    struct Slot {
        Address address;
        Address value;
    };

    void scan(const Piece& piece, std::span<const Target> targets, const Visitor& visit);
    [[nodiscard]] std::vector<Slot> readSlots(Piece piece);
    /// Adds the object to which a slot leads, and returns the pointer's name. Nothing if it is no pointer.
    std::optional<std::string> addPointee(std::size_t parent, Slot slot, Range block);
    void arrive(const Piece& piece, std::vector<Slot> slots, const Target& target, const Visitor& visit);
    enum class Pointee : std::uint8_t { Skipped, Numbers, Other };
    /// `next` is the value of the following slot.
    Pointee follow(const Piece& piece, Slot slot, Address next);
    [[nodiscard]] Address endOfArrayVariable(Address element, std::uint64_t elementBytes);

    ProcessView& m_process;
    std::vector<Root> m_roots;
    Reach m_reach;
    std::function<void()> m_tick;
    std::deque<Object> m_objects; ///< the first ones are the roots
    VariableNames m_names;
    std::deque<Piece> m_queue;
    std::set<std::pair<Address, std::size_t>>
        m_reached;   ///< values of pointers, with the root that has led there
    int m_depth = 0; ///< of the last piece that has given a candidate
    std::uint64_t m_scannedBytes = 0;
    std::size_t m_namedPointers = 0;
};

} // namespace stopline::verify
