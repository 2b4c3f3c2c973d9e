#pragma once

#include "replay/seeker/mechanisms/expression/term.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

/// An optimiser joins assignments to neighbouring members or elements into one wide store, which has the line
/// of one of them. The addresses of their targets tell which one has assigned a cell.
class SharedStore {
  public:
    /// For the store that ends at `end`, and a cell of this size.
    SharedStore(ProgramImage& image, const ProcessMemory& memory, CodeMap& code, Address end,
                std::uint64_t cellBytes);

    /// Other statements may share the store.
    [[nodiscard]] bool isPossible() const { return m_targets.size() > 1; }
    /// The thread stands just after the store. Empty if nothing speaks against the store's own line. Several
    /// lines are candidates, and the first is the store's.
    [[nodiscard]] std::vector<int> linesFor(Address cell, const expression::ThreadView& thread) const;

  private:
    struct Target {
        int line = 0;
        bool isOwn = false;
        bool hasStore = false; ///< its statement has one of its own
        std::string variable = {};
        expression::Term address = expression::Term::optimisedOut();
    };

    std::vector<Target> m_targets; ///< in the order of the source
    std::uint64_t m_bytes = 0;     ///< of the store
};

} // namespace stopline::seek
