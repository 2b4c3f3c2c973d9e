// Leaves out the first events of a recording that is being read, and keeps what has to be known of them.
#pragma once

#include "tracelib/format/event.h"
#include "tracelib/reader/reader.h"
#include "tracelib/reader/start_state.h"

#include <cstdint>
#include <memory>

namespace stopline::trace {

/// What there is before an event that moves on.
class HistoryAdvance {
  public:
    /// From the first event of the rank on, or from what was missing already (null: nothing). The start
    /// becomes incomplete if it needs more than `mostCounts` counts.
    HistoryAdvance(const StartState* from, std::uint32_t mostCounts);
    ~HistoryAdvance();
    HistoryAdvance(HistoryAdvance&&) noexcept;

    /// Leaves out the next event.
    void add(const EventDetails& details);
    /// Leaves out the events of the block that `bytes` begin with. Returns false if it is damaged.
    [[nodiscard]] bool addBlock(std::span<const std::byte> bytes, std::span<const std::byte> dictionary);
    [[nodiscard]] StartState start() const;
    /// Returns true if the start is complete, and has more than this many counts.
    [[nodiscard]] bool exceeds(std::uint32_t counts) const;
    /// Leaves out whole blocks at the front of an image, as long as at least `keep` events are left. An image that is
    /// damaged there is left as it is.
    static void leaveOut(RankImage& image, std::uint64_t keep);

  private:
    struct Impl;
    std::unique_ptr<Impl> m_impl;
};

} // namespace stopline::trace
