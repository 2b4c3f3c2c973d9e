#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"
#include "replay/seeker/mechanisms/expression/term.h"

#include <set>

namespace stopline::seek {

/// Among the visits of one address, picks the one whose state is closest to that of a stop. Dead stack slots
/// and heap pointers differ even at the right visit, but unlike loop variables they do not change from visit
/// to visit. resolveStop() uses one for each such stop, and adds the visits in their order.
class ClosestVisit {
  public:
    /// Each counter outweighs all other words, and a small variable of the frame the scratch registers.
    explicit ClosestVisit(const StopState& wanted);

    /// True if this visit is the closest so far. The registers are in DWARF's order.
    bool add(const std::vector<std::uint64_t>& registers, const process::ProcessMemory& memory);
    /// A visit at which it is 0 cannot change the choice.
    [[nodiscard]] const expression::Term& filter();
    /// Counts visits that the filter has passed over.
    void skip(std::uint64_t visits);
    [[nodiscard]] bool settled() const;
    /// A word that differs at the closest visit has changed since.
    [[nodiscard]] bool mayImprove() const { return m_unstable; }
    /// Returns the distance of the closest visit, which is 0 if its state is that of the stop.
    [[nodiscard]] std::int64_t distance() const { return m_distance; }
    /// The closest visit has the stop's counters.
    [[nodiscard]] bool matchesCounters() const { return m_distance < weightOfCounter(); }
    /// At the closest visit, a small variable of the frame is not as at the stop, and later visits differ
    /// too.
    [[nodiscard]] bool missesVariable() const;
    /// The last added visit is the one after the closest, and has the same state.
    [[nodiscard]] bool isFirstRepetition() const { return m_isFirstRepetition; }
    [[nodiscard]] bool certain() const { return !m_tied && (!settled() || m_differing.empty()); }

  private:
    using State = std::vector<std::uint32_t>;
    [[nodiscard]] State stateOf(const std::vector<std::uint64_t>& registers,
                                const process::ProcessMemory& memory) const;
    [[nodiscard]] std::int64_t weightOf(std::size_t word) const;
    [[nodiscard]] std::int64_t weightOfCounter() const;
    /// 1 if a word of the probe's state is not as in `state`.
    [[nodiscard]] expression::Term differs(std::size_t word, const State& state) const;

    Address m_sp;
    std::vector<std::pair<Address, std::size_t>> m_ranges; ///< with their numbers of words
    State m_wanted;
    State m_closest;
    std::set<std::size_t> m_smallVariables; ///< their words; they cannot be pointers
    std::size_t m_counters;                 ///< the last words of a state
    std::int64_t m_distance = 0;            ///< the sum of the weights of the next member
    std::vector<std::size_t> m_differing;   ///< words of m_closest
    std::set<std::size_t> m_everDiffering;  ///< words of any visit
    std::optional<expression::Term> m_filter;
    std::uint64_t m_since = 0; ///< visits after the closest, weighted by their cost
    bool m_tied = false;
    bool m_isFirstRepetition = false;
    bool m_unstable = false;
};

} // namespace stopline::seek
