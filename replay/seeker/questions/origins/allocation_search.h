// Finds the calls of the allocator that concern one address, with the help of the library's BlockWatch.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"
#include "tracelib/format/control/block_watch.h"

namespace stopline::seek {

struct Allocation {
    Found found; ///< the allocator is about to return
    trace::BlockWatch::Record block;
    std::string by; ///< the function that the program has called

    [[nodiscard]] std::uint64_t offset() const { return block.address - block.begin; }
};

/// Serves one search, whose windows come latest first. Addresses are those in the replays of their window.
class AllocationSearch {
  public:
    AllocationSearch(Inquiry& inquiry, const HistorySearch& search);

    /// Lets the search for a write to the watched bytes also look for their allocation. If there is none,
    /// the next lastIn() needs no replay.
    void accompany(const Window& window, const Trigger& watched, Wanted& write);
    /// Calls `walk`, which moves the probe. True if the watched bytes were allocated on that way.
    bool allocatesDuring(const Probe& probe, const Trigger& watched, const std::function<void()>& walk) const;
    /// The last allocation in the window that covers the watched bytes. It must follow `write`, if there is
    /// one.
    [[nodiscard]] std::optional<Allocation> lastIn(const Window& window, const Trigger& watched,
                                                   const std::optional<Found>& write = {});
    /// Works like lastIn() in all of the history before a moment.
    [[nodiscard]] std::optional<Allocation> lastBefore(const Mark& moment, Address address);
    /// The end of the block that lastBefore() has found, if it lies before that moment.
    [[nodiscard]] std::optional<Found> releaseOf(const Allocation& allocation) const;
    /// The start of a call of realloc that has just returned.
    [[nodiscard]] Mark startOfRealloc(const Allocation& allocation) const;
    /// The watched bytes have changed in the searched windows, after the allocation if there was one.
    [[nodiscard]] bool sawChange() const { return m_changed; }

  private:
    struct Scan {
        Window window;
        trace::BlockWatch::Record record = {};
        std::string before = {}; ///< This and `after` are the watched bytes.
        std::string after = {};
    };
    [[nodiscard]] Scan beginScan(const Window& window, const Trigger& watched, const Probe& probe) const;
    void endScan(Scan& begun, const Trigger& watched, const Probe& probe) const;
    [[nodiscard]] Scan scan(const Window& window, const Trigger& watched) const;
    [[nodiscard]] Wanted callOf(const Window& window, Address begin, std::uint64_t bytes) const;
    [[nodiscard]] Found lastCall(const Window& window, Address begin, std::uint64_t bytes) const;
    [[nodiscard]] std::string nameOf(const Found& found, trace::Allocator allocator) const;
    [[nodiscard]] std::uint64_t lineageOf(const Window& window) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    Address m_watch; ///< It is zero if the process has no BlockWatch.
    std::vector<Scan> m_scans;
    Scan m_begun;
    std::optional<Scan> m_accompanied;
    bool m_changed = false;
};

} // namespace stopline::seek
