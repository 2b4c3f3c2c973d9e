#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/expression/term.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

/// An optimiser joins assignments to neighbouring members or elements into one wide store, which has the line
/// of one of them. The addresses of their targets tell which one has assigned a cell. It also joins the
/// stores of several branches. That store can even get the line of a later statement. OriginSearch makes one
/// for each store that it examines.
class SharedStore {
  public:
    /// Examines the store that ends at `end`, for a cell of this size.
    SharedStore(ProgramImage& image, const process::ProcessMemory& memory, CodeMap& code, Address end,
                std::uint64_t cellBytes);

    /// Its own line stores no element or member.
    [[nodiscard]] bool isMisplaced() const { return m_isMisplaced; }
    /// The lines of the branches that may share the store, with its own unless that is misplaced. Empty if
    /// there are none.
    [[nodiscard]] const std::vector<int>& branches() const { return m_branches; }
    /// The lines of the successiveAssignments() that share the store. They are among the branches().
    [[nodiscard]] const std::vector<int>& successive() const { return m_successive; }
    /// The assignments to the variable that the store writes, if its own line is none of them. That line
    /// comes first if it may write the variable under another name.
    [[nodiscard]] const std::vector<int>& linesOfVariable() const { return m_linesOfVariable; }
    /// The thread stands just after the store. Empty if nothing speaks against the store's own
    /// line. Several lines are candidates, and the likeliest comes first.
    [[nodiscard]] std::vector<int> linesFor(Address cell, const expression::ThreadView& thread) const;
    /// linesFor() looks only at the assignments that run together with the one at the store's line.
    [[nodiscard]] bool hasCompared(int line) const;

  private:
    struct Target {
        int line = 0;
        bool isOwn = false;
        bool hasStore = false; ///< its statement has one of its own
        bool isScalar = false; ///< a whole variable that is one number
        std::string variable = {};
        bool creates = false; ///< it initialises all parts of a new object
        std::string text = {};
        expression::Term address = expression::Term::optimisedOut();
        std::uint64_t bytes = 0; ///< It is 0 if the size is unknown.
    };

    /// An optimiser joins the initialisation of an object with the assignments to its parts that follow.
    /// Returns nothing unless the store's own line is one of those.
    [[nodiscard]] std::optional<std::vector<int>>
    linesInNewObject(const Target& own, Address cell, const expression::ThreadView& thread) const;
    /// The store's own line and the assignments to its variable that have no store, if there are any.
    [[nodiscard]] std::vector<int> linesOfSameVariable(const Target& own) const;
    /// A store of one cell can have the line of the statement that has computed a part of its value.
    [[nodiscard]] std::vector<int> linesForOneCell(const Target& own, Address cell,
                                                   const expression::ThreadView& thread) const;

    bool m_isMisplaced = false;
    bool m_isWide = false;
    bool m_hasFurtherStores = false; ///< in its own statement
    std::vector<int> m_branches;
    std::vector<int> m_successive;
    std::vector<int> m_linesOfVariable;
    std::vector<int> m_withoutStore; ///< the nearby assignments to elements and members that have none
    std::vector<Target> m_targets;   ///< in the order of the source
    std::uint64_t m_bytes = 0;       ///< of the store
};

} // namespace stopline::seek
