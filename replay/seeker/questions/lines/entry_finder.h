#pragma once

#include "replay/seeker/mechanisms/scan/tap_reader.h"

#include <set>

namespace stopline::seek {

/// Finds the segment in which one call of a function begins. It taps only the entries, so its replay is far
/// faster than one that taps each line.
class EntryFinder : public scan::TapReader {
  public:
    struct Entry {
        std::uint64_t segment = 0;
        std::uint64_t earlier = 0; ///< The replay has passed so many entries before it in that segment.
    };

    /// The call is the one after `earlier` entries.
    EntryFinder(const std::set<Address>& entries, std::uint64_t earlier);

    [[nodiscard]] bool hasEnough() const override { return m_found || m_sawWorker; }
    /// Nothing if a worker has called the function too, because its calls belong to no certain segment.
    [[nodiscard]] std::optional<Entry> result() const { return m_found; }

  private:
    void onPass(const scan::Pass& pass) override;

    std::uint64_t m_left;
    Entry m_next;
    std::optional<Entry> m_found;
    bool m_sawWorker = false;
};

} // namespace stopline::seek
