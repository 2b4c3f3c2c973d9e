#pragma once

#include "tracelib/preload/checks/region.h"
#include "tracelib/preload/checks/reporter.h"
#include "tracelib/preload/runtime_watch.h"

namespace stopline::preload {

/// Tells what kind of memory lies at an address of this process.
class ProcessMemory {
  public:
    /// `watch` may be null.
    explicit ProcessMemory(const RuntimeWatch* watch);

    [[nodiscard]] HeapBlock blockAt(Word address, bool watch = false) const;
    /// False for unmapped memory and for that of accelerators.
    [[nodiscard]] bool readable(const Region& region) const;
    /// True if the address is in a live frame of the main thread, which must be the caller.
    [[nodiscard]] bool onMainStack(Word address) const;
    /// If the record's buffer is on the stack or static, completes the record and writes it.
    void reportPlace(CheckRecord& record) const;

  private:
    const RuntimeWatch* m_watch;
    Word m_stackTop;
    Word m_stackBytes = 0;
};

/// `caller`, or the return address in the program if the call came through MPI's Fortran layer.
[[nodiscard]] std::uint64_t programCaller(const void* caller);

} // namespace stopline::preload
