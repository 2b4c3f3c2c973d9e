// Finds the terms that a loop has accumulated into one value.
#pragma once

#include "replay/seeker/search/origins/slice.h"

namespace stopline::seek {

/// One update of the value.
struct Term {
    Mark after;
    flow::Part result; ///< where the new value is, with that value
    Mark before;       ///< a moment at which the old value is still in `carried`
    flow::Part carried;
    Input input = {};  ///< of an update in a register
    double weight = 0; ///< the larger, the more the term matters
};

/// Consecutive updates, each of which starts from the result of the one before.
struct Accumulation {
    std::uint64_t count = 0;
    std::deque<Term> terms = {}; ///< of a NaN or an infinity, only the first
    bool isWhole = false;        ///< its start was found

    /// Positions in `terms`, the largest first.
    [[nodiscard]] std::vector<std::size_t> largest() const;
};

class AccumulationSearch {
  public:
    /// `compares`: the terms are for a comparison with another run, so their values end no accumulation.
    AccumulationSearch(const HistorySearch& search, CodeMap& code, bool compares)
        : m_search(search), m_code(code), m_compares(compares) {}

    /// The loop adds, multiplies, or takes a minimum or maximum, and does nothing else with the value.
    [[nodiscard]] static bool accumulates(const Cycle& cycle);
    /// Of a value that is NaN or infinite, the result starts with the update that has made it so.
    [[nodiscard]] Accumulation inRegisters(const Cycle& cycle) const;
    /// The same for the stores to `cell`, of which the last one is `write`. `updates` tells whether a store
    /// by another instruction of the same function has added to the value too.
    [[nodiscard]] Accumulation inMemory(const Mark& write, const Cell& cell, bool real,
                                        const std::function<bool(const Term&)>& updates) const;

  private:
    /// The cycle's inputs, and those of other branches of its function that may add to the same register.
    [[nodiscard]] std::map<Address, Input> inputsLike(const Cycle& cycle, const ProcessMemory& memory) const;

    const HistorySearch& m_search;
    CodeMap& m_code;
    bool m_compares;
};

} // namespace stopline::seek
