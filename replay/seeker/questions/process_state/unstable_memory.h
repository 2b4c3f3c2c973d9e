#pragma once

#include "replay/seeker/questions/process_state/roots.h"
#include "tracelib/format/control/probe_control.h"
#include "tracelib/format/control/verify_control.h"

namespace stopline::verify {

/// A set of addresses. Ranges may be added in any order, and may overlap.
class RangeSet {
  public:
    void add(Range range);
    [[nodiscard]] bool holds(Address address);

  private:
    std::vector<Range> m_ranges;
    bool m_merged = false;
};

/// The locks, condition variables and barriers that a replay has used.
[[nodiscard]] RangeSet usedLocksOf(ProcessView& replayed);

/// The program's memory that MPI may have written in the live rank, before the call at which a replay does.
/// The live view must outlive it.
class UnstableMemory : public RangeSet {
  public:
    /// Finds the buffers of pending receives, windows, and a buffer that was attached in `firstSegment` or
    /// later.
    UnstableMemory(ProcessView& live, const trace::TransferTables& tables, std::uint64_t firstSegment);

    /// The live rank is inside this call. `replayed` is about to make it.
    void addOutputs(const trace::CallFacts& call, ProcessView& replayed, const std::vector<Root>& roots);
    /// Works like addOutputs() for the calls in which other threads are blocked.
    void addOpenCalls(ProcessView& replayed, const std::vector<Root>& roots);

  private:
    void addTransfers(const trace::TransferTables& tables);

    ProcessView& m_live;
};

} // namespace stopline::verify
