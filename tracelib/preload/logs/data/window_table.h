// The window regions of this process. Logging and replay keep the table alike.
#pragma once

#include "tracelib/format/logs/window_log.h"

#include <span>

namespace stopline::preload {

/// Manages the slots of trace::WindowRegions. It is part of `dataLog`, and has no table before the first
/// add().
class WindowTable {
  public:
    /// The result includes the free slots.
    [[nodiscard]] std::span<trace::WindowRegion> slots() const {
        return m_table == nullptr ? std::span<trace::WindowRegion>()
                                  : std::span(m_table->slots, m_table->used);
    }
    [[nodiscard]] std::uint32_t slotOf(const trace::WindowRegion& region) const {
        return static_cast<std::uint32_t>(&region - m_table->slots);
    }
    /// Takes the lowest free slot. Returns null without memory.
    trace::WindowRegion* add(const trace::WindowRegion& region);
    void remove(trace::WindowRegion& region);
    /// Returns the first region in a shared mapping, or null if there is none.
    [[nodiscard]] const trace::WindowRegion* firstIn(std::uint64_t mapping) const;

  private:
    trace::WindowRegions* m_table = nullptr;
};

} // namespace stopline::preload
