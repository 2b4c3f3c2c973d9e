#include "replay/model/recording/load_range.h"

#include <QtGlobal>

#include <algorithm>

namespace stopline::replay {

namespace {

std::optional<std::uint64_t> forcedRecentEvents() {
    bool isForced = false;
    const int events = qEnvironmentVariableIntValue("STOPLINE_RECENT_EVENTS", &isForced);
    return isForced ? std::optional(std::uint64_t(std::max(0, events))) : std::nullopt;
}

} // namespace

std::optional<std::uint64_t> mostEventsOfFullLoad(int ranks) {
    if (const std::optional<std::uint64_t> forced = forcedRecentEvents()) {
        return *forced == 0 ? std::nullopt : std::optional<std::uint64_t>(0);
    }
    // Decoding takes about a second for each 6 million.
    constexpr int kFewRanks = 64;
    return ranks <= kFewRanks ? 64'000'000 : 8'000'000;
}

std::uint64_t recentEventsOfRank(int ranks) {
    constexpr std::uint64_t kOfAllRanks = 2'000'000;
    constexpr std::uint64_t kFewest = 256;
    constexpr std::uint64_t kMost = 65'536;
    if (const std::uint64_t forced = forcedRecentEvents().value_or(0); forced != 0) {
        return std::max<std::uint64_t>(forced, 2);
    }
    return std::clamp(kOfAllRanks / std::uint64_t(std::max(ranks, 1)), kFewest, kMost);
}

} // namespace stopline::replay
