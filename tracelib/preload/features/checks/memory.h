#pragma once

#include "tracelib/format/logs/region.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/runtime_watch.h"
#include "tracelib/preload/features/checks/reporter.h"

namespace stopline::preload {

using trace::Region;

/// Tells what kind of memory lies at an address of this process. RankChecker owns it.
class ProcessMemory {
  public:
    /// `watch` may be null.
    explicit ProcessMemory(const RuntimeWatch* watch);

    [[nodiscard]] HeapBlock blockAt(Word address, bool watch = false) const;
    /// Returns false for unmapped memory and for that of accelerators.
    [[nodiscard]] bool readable(const Region& region) const;
    /// Returns true if the address is in a live frame of the main thread, which must be the caller.
    [[nodiscard]] bool onMainStack(Word address) const;
    /// Returns true if the range lies in the stack of the main thread, in one allocation or in the program's
    /// static data.
    [[nodiscard]] bool isOneObject(Word begin, Word end) const;

  private:
    [[nodiscard]] bool isStatic(Word address) const {
        return m_staticBegin <= address && address < m_staticEnd;
    }

    const RuntimeWatch* m_watch;
    Word m_stackTop;
    Word m_stackBytes = 0;
    Word m_staticBegin = 0;
    Word m_staticEnd = 0;
};

} // namespace stopline::preload
