// Says how many events a stop or an opened recording loads at first. STOPLINE_RECENT_EVENTS overrides it.
#pragma once

#include <cstdint>
#include <optional>

namespace stopline::replay {

/// A run with more events loads only the last ones. It returns nothing if every run loads all.
[[nodiscard]] std::optional<std::uint64_t> mostEventsOfFullLoad(int ranks);
/// Returns how many events such a run loads of each rank.
[[nodiscard]] std::uint64_t recentEventsOfRank(int ranks);

} // namespace stopline::replay
