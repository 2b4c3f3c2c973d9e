#pragma once

#include "replay/seeker/mechanisms/scan/tap_reader.h"

#include <map>
#include <set>

namespace stopline::seek {

/// Finds the thread and the segment of a numbered call of a function. It taps only the entries, so its replay
/// is far faster than one that taps each line.
///
/// Threads enter the function in another order in each replay. Within a segment, the first calls of all
/// threads are therefore numbered first, then their second calls, and so on.
class EntryFinder : public scan::TapReader {
  public:
    struct Entry {
        Address thread = 0; ///< It is zero for the main thread.
        std::uint64_t segment = 0;
        std::uint64_t earlierInSegment = 0; ///< These are the calls of the same thread.
        std::uint64_t earlierInReplay = 0;  ///< These too.
    };

    explicit EntryFinder(const std::set<Address>& entries);

    /// The call after `earlier` ones, unless the replay had too few.
    [[nodiscard]] std::optional<Entry> find(std::uint64_t earlier) const;

  private:
    using CallsByThread = std::map<Address, std::uint64_t>;

    void onPass(const scan::Pass& pass) override { ++m_calls[pass.segment][pass.thread]; }

    std::map<std::uint64_t, CallsByThread> m_calls; ///< by segment
};

} // namespace stopline::seek
