#pragma once

#include "gdbmi/verify/roots.h"
#include "tracelib/format/control/probe_control.h"
#include "tracelib/format/control/verify_control.h"

namespace stopline::verify {

/// The program's memory that MPI may have written in the live rank, before the call at which a replay does.
class UnstableMemory {
  public:
    /// Finds the buffers of pending receives, windows, and a buffer that was attached in `firstSegment` or
    /// later.
    UnstableMemory(ProcessView& live, const trace::TransferTables& tables, std::uint64_t firstSegment);

    /// The live rank is inside this call. `replayed` is about to make it.
    void addOutputs(const trace::CallFacts& call, ProcessView& replayed, const std::vector<Root>& roots);
    [[nodiscard]] bool holds(Address address);

  private:
    void add(Range range);
    void addTransfers(const trace::TransferTables& tables);

    ProcessView& m_live;
    std::vector<Range> m_ranges;
    bool m_merged = false;
};

} // namespace stopline::verify
