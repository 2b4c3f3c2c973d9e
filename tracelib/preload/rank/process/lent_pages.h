// The pages that a checkpoint would copy. The fork of a cut gets empty memory in their place, and the writer
// of its image reads them from the waiting rank.
#pragma once

#include "tracelib/format/control/pause_control.h"
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/base/pool.h"

namespace stopline::preload {

/// The list of those pages, which the Checkpointer owns. publish() gives out the list's address, so nothing
/// may be added while the writer reads it.
class LentPages {
  public:
    void clear() { m_count = 0; }
    /// `mapping` is the address at which their mapping begins. Returns false without memory.
    bool add(AddressRange pages, std::uint64_t mapping) {
        if (!m_ranges.reserve(m_count + 1)) {
            return false;
        }
        m_ranges[m_count++] = {.begin = pages.begin, .end = pages.end(), .mapping = mapping};
        return true;
    }
    void publish(trace::PauseControl& control) {
        control.lentAddress = static_cast<std::uint64_t>(toWord(m_ranges.data()));
        control.lentCount = m_count;
    }

  private:
    Pool<trace::LentRange, 16> m_ranges;
    std::size_t m_count = 0;
};

} // namespace stopline::preload
