#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

#include <chrono>
#include <map>

namespace stopline::seek {

/// Finds an access to memory that MPI or a peer has changed at a moment which the log lacks: the buffer of a
/// pending request, or a shared window. It replays only intervals whose log has such changes. The Seeker owns
/// it, so its results and its allowance of time last from query to query.
class RacingAccesses {
  public:
    using Duration = std::chrono::nanoseconds;

    RacingAccesses(Inquiry& inquiry, const HistorySearch& search) : m_inquiry(inquiry), m_search(search) {}

    /// Adds to the processor time that the replays may take.
    void allow(Duration time) { m_allowance += time; }
    /// Returns an access that the replays of the report have passed. Marks the inquiry if a part of them was
    /// not searched.
    [[nodiscard]] std::optional<trust::Doubt> within(const trust::Report& replays);
    /// Returns the first access from a checkpoint up to the call with this serial number.
    [[nodiscard]] std::optional<trust::Doubt> after(const Root& root, std::uint64_t lastCall) {
        return search(root, lastCall).found;
    }

  private:
    struct Searched {
        std::uint64_t lastCall = 0;
        std::optional<trust::Doubt> found = {};
        std::uint64_t unsearchedFrom = UINT64_MAX; ///< The event from which nothing has been searched.
    };
    class WatchFile;

    struct Pass {
        std::uint32_t listed = 0; ///< The number of watches.
        std::uint64_t reachedEvent = 0;
    };

    [[nodiscard]] Searched search(const Root& root, std::uint64_t lastCall);
    Pass replay(const Root& root, trace::RacePass pass, const WatchFile& file, std::uint64_t lastEvent,
                Duration most);
    [[nodiscard]] trust::Doubt describe(const WatchFile& file, int checkpoint) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    Duration m_allowance = std::chrono::seconds(3);
    std::map<std::uint64_t, Searched> m_searched; ///< by first segment
};

} // namespace stopline::seek
