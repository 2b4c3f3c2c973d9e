#pragma once

#include "tracelib/format/control/watch_file.h"
#include "tracelib/machine/machine.h"
#include "tracelib/preload/base/pages.h"

namespace stopline::preload {

/// A memory access that has faulted.
struct FaultedAccess {
    Word address;
    Word code;
    bool store;
};

/// Decides whether a fault is an access to watched bytes, and writes it into the watch file with its stack.
/// MemoryWatcher owns it.
class HitLog {
  public:
    void open(const trace::WatchTables& tables);
    /// Returns the first byte of the region that the program means to access, or 0.
    [[nodiscard]] Word firstByte(const FaultedAccess& access, const trace::Region& region) const;
    /// Call it in the signal handler, while no page is protected.
    void add(const FaultedAccess& access, const trace::Watch& watch, Word byte);

  private:
    void addFrame(trace::WatchHit& hit, Word returnAddress);

    trace::WatchTables m_tables;
    AddressRange m_libc;
    AddressRange m_memmove;
};

} // namespace stopline::preload
