#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Runs a probe through a window, and gives each store to the watched memory a moment. The probe must outlive
/// it.
class WriteWalk {
  public:
    struct Store {
        Hit hit;
        Mark moment;
        bool continuesCall = false; ///< it belongs to the same call of a library as the store before
    };

    /// The probe must be at the window's start.
    WriteWalk(Probe& probe, const Window& window, std::vector<Trigger> watched);

    /// Returns nothing at the window's end.
    [[nodiscard]] std::optional<Store> next();
    /// The latest store was made in a call that returns to this address.
    void continueUntilReturn(Address returnAddress);
    /// Different threads have stored between the same two MPI calls.
    [[nodiscard]] bool sawRivals() const { return m_sawRivals; }

  private:
    void restart(const Position& from, std::vector<Address> code);
    [[nodiscard]] Mark withoutReturn(const Mark& moment) const;

    Probe& m_probe;
    Mark m_end;
    std::vector<Trigger> m_watched;
    std::optional<Walk> m_walk;
    std::optional<Hit> m_latest;
    Mark m_start;                              ///< of the segment, or of the window
    std::map<Address, std::uint64_t> m_counts; ///< of all threads since then
    bool m_isInCall = false;
    std::optional<Mark> m_return; ///< the latest one, if the walk counts from there
    bool m_sawRivals = false;
};

} // namespace stopline::seek
