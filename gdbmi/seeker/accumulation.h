// Finds the terms that a loop has accumulated into one value.
#pragma once

#include "gdbmi/seeker/slice.h"

namespace stopline::seek {

/// One update of the value.
struct Term {
    Moment after;
    flow::Part result; ///< where the new value is, with that value
    Moment before;     ///< a moment at which the old value is still in `carried`
    flow::Part carried;
    double weight = 0;        ///< the larger, the more the term matters
    std::uint64_t number = 0; ///< from 1
};

/// Consecutive updates, each of which starts from the result of the one before.
struct Accumulation {
    std::uint64_t count = 0;
    Term first = {};
    std::vector<Term> largest = {};
    bool isWhole = false; ///< its start was found
};

class AccumulationSearch {
  public:
    AccumulationSearch(const HistorySearch& search, CodeMap& code) : m_search(search), m_code(code) {}

    /// The loop adds, multiplies, or takes a minimum or maximum, and does nothing else with the value.
    [[nodiscard]] static bool accumulates(const Cycle& cycle);
    /// Of a value that is NaN or infinite, the result starts with the update that has made it so.
    [[nodiscard]] Accumulation inRegisters(const Cycle& cycle) const;
    /// The same for the stores of one instruction to `cell`, of which the last one is `write`.
    [[nodiscard]] Accumulation inMemory(const Moment& write, const Cell& cell, bool real) const;

  private:
    const HistorySearch& m_search;
    CodeMap& m_code;
};

} // namespace stopline::seek
