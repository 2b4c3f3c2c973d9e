// Finds the terms that a loop has accumulated into one value.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/questions/origins/term_collector.h"

namespace stopline::seek {

/// Collects the updates of a value in registers or in memory. OperandSearch makes one when it needs it. It
/// only refers to the arguments of its constructor.
class AccumulationSearch {
  public:
    /// With `compares`, the terms are for a comparison with another run, so their values end no accumulation.
    AccumulationSearch(const HistorySearch& search, CodeMap& code, bool compares)
        : m_search(search), m_code(code), m_compares(compares) {}

    /// The loop adds, multiplies, or takes a minimum or maximum, and does nothing else with the value.
    [[nodiscard]] static bool accumulates(const Cycle& cycle);
    /// For a value that is NaN or infinite, the result starts with the update that has made it so. It has no
    /// gap at the position `wanted`.
    [[nodiscard]] Accumulation inRegisters(const Cycle& cycle, std::uint64_t wanted) const;
    /// Works like inRegisters() for the stores to `cell`, of which the last one is `write`. `updates` tells
    /// whether a store by another instruction of the same function has added to the value too. With
    /// `chooses`, the result starts at the last store that has changed the value.
    [[nodiscard]] Accumulation inMemory(const Mark& write, const Cell& cell, bool real, std::uint64_t wanted,
                                        const std::function<bool(const Term&)>& updates,
                                        bool chooses = false) const;
    /// A term that has only been logged takes a replay.
    [[nodiscard]] Term termAt(const KeptTerm& place) const;

  private:
    /// Gives the updates of a window to the collector. It returns the stops that this has taken, or nothing
    /// if the value cannot be found there.
    using Scan = std::function<std::optional<std::uint64_t>(const Window&, TermCollector&)>;
    [[nodiscard]] Accumulation collect(const std::vector<Window>& windows, bool seeksNan, std::uint64_t size,
                                       std::uint64_t wanted, const Scan& scan) const;
    /// The probe stands at the update. Nothing if its lane is masked.
    [[nodiscard]] std::optional<Term> termOf(const Input& input, const Mark& moment, Probe& probe) const;
    /// The cycle's inputs, and those of other branches of its function that may add to the same register.
    [[nodiscard]] std::map<Address, Input> inputsLike(const Cycle& cycle,
                                                      const process::ProcessMemory& memory) const;

    const HistorySearch& m_search;
    CodeMap& m_code;
    bool m_compares;
};

} // namespace stopline::seek
