// The way to a value's moment mostly passes its last write. So the probes on that way watch the value, and
// the search then needs no replay of the windows that they have covered.
#pragma once

#include "replay/seeker/questions/origins/allocation_search.h"

namespace stopline::seek {

/// Notes the writes to one value that probes pass on their way. OriginSearch owns it.
class WriteJournal {
  public:
    /// What a search of a window would find. The value's memory was not allocated in it.
    struct Entry {
        std::optional<Found> lastWrite;
    };

    /// Escorts all probes while it exists. If the value turns out to lie elsewhere in them, it has no
    /// entries.
    WriteJournal(Inquiry& inquiry, const HistorySearch& search, Address address, std::uint64_t size);
    ~WriteJournal();
    WriteJournal(const WriteJournal&) = delete;
    WriteJournal& operator=(const WriteJournal&) = delete;

    [[nodiscard]] Address address() const { return m_address; }
    /// Nothing if the window must be replayed.
    [[nodiscard]] std::optional<Entry> find(const Window& window, const Trigger& watched) const;

  private:
    struct Passage {
        Trigger watched;
        Mark from;
        Mark to;
        /// The last one of each segment. It is empty if it needs a closer look, as that of a thread or a
        /// call.
        std::map<std::uint64_t, std::optional<Found>> writes = {};
    };

    [[nodiscard]] bool mayWatch(Probe& probe, const Mark& from, const Mark& to) const;
    void escort(Probe& probe, const Mark& from, const Mark& to);
    /// False if the writes are too many. The probe arrives in any case.
    bool walk(Probe& probe, Passage& passage);
    [[nodiscard]] std::optional<Found> describe(const Hit& hit, Probe& probe) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    AllocationSearch m_allocations{m_inquiry, m_search};
    Address m_address;
    std::uint64_t m_size;
    std::vector<Passage> m_passages;
    bool m_isFrequent = false;
};

} // namespace stopline::seek
