// Finds the logged input that answers a libc call of a replay.
#pragma once

#include "tracelib/format/logs/input_record.h"

#include <array>

namespace stopline::preload {

struct InputQuery {
    std::uint64_t key = 0;
    std::uint32_t function = 0;
    bool mainThread = false;
    bool sleeps = false;      ///< The call can wait for the outside for any length of time.
    bool anyName = false;     ///< The next call of this function matches too: names can hold a process id.
    bool onlyFailure = false; ///< The call has a record only if it failed.
};

/// Parts of the call stream that one thread has searched in vain. A replay that has diverged can ask for a
/// missing input thousands of times, and must not read the same records each time. CallReplayer owns those of
/// the main thread.
class VainSearches {
  public:
    struct Search {
        enum class Kind : std::uint8_t { KeyInEvent, OtherThreadInEvent, KeyAnywhere };
        Kind kind = Kind::KeyInEvent;
        std::uint64_t key = 0;
        std::uint64_t event = 0;
        std::uint64_t from = 0;
    };
    /// Returns the position from which the search has to read.
    [[nodiscard]] std::uint64_t resume(const Search& search) const;
    /// Call it when the search has found nothing before `end`.
    void note(const Search& search, std::uint64_t end);

  private:
    struct Entry {
        Search search;
        std::uint64_t end = 0;
    };
    [[nodiscard]] const Entry* covering(const Search& search) const;

    std::array<Entry, 32> m_entries{};
    std::size_t m_oldest = 0;
};

/// A view of the call stream at the replay's place. Its numbers are positions in it.
struct InputFinder {
    std::span<const std::byte> stream;
    std::uint64_t start;      ///< The replay has started here.
    std::uint64_t afterEvent; ///< This is the end of the last call that made an event.
    std::uint64_t afterCall;
    VainSearches* vain = nullptr; ///< These are the calling thread's, if it keeps them.

    /// `cursor` belongs to the calling thread, and lies after the last input that it has taken. `event` is
    /// the replay's event number.
    const trace::InputRecord* find(const InputQuery& query, std::uint64_t event, std::uint64_t& cursor) const;
};

} // namespace stopline::preload
