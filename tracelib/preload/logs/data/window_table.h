// The window regions of this process. Logging and replay keep the table alike.
#pragma once

#include "tracelib/format/logs/window_log.h"

#include <span>

namespace stopline::preload {

class WindowTable {
  public:
    /// Includes free slots.
    [[nodiscard]] std::span<trace::WindowRegion> slots() const {
        return m_table == nullptr ? std::span<trace::WindowRegion>()
                                  : std::span(m_table->slots, m_table->used);
    }
    [[nodiscard]] std::uint32_t slotOf(const trace::WindowRegion& region) const {
        return static_cast<std::uint32_t>(&region - m_table->slots);
    }
    /// Takes the lowest free slot. Null without memory.
    trace::WindowRegion* add(const trace::WindowRegion& region);
    void remove(trace::WindowRegion& region);
    /// The first region in a shared mapping; null if there is none.
    [[nodiscard]] const trace::WindowRegion* firstIn(std::uint64_t mapping) const;

  private:
    trace::WindowRegions* m_table = nullptr;
};

} // namespace stopline::preload
