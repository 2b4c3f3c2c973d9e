#pragma once

#include <cstddef>
#include <cstdint>
#include <ranges>

namespace stopline::replay {

/// Like std::ranges::all_of(), for a question that is asked again whenever one more rank fulfils it. Ranks
/// start and end host by host, so a search in their order could pass most of them each time. This one jumps,
/// and soon meets one of those that remain.
template <std::ranges::random_access_range Range, typename Predicate>
[[nodiscard]] bool allOfScattered(const Range& range, Predicate holds) {
    // A prime above every job's size, so the jumps reach each element once.
    constexpr std::uint64_t kJump = 2'654'435'761;
    const std::uint64_t size = std::ranges::size(range);
    for (std::uint64_t jumps = 0; jumps < size; ++jumps) {
        if (!holds(std::ranges::begin(range)[std::ptrdiff_t(jumps * kJump % size)])) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::replay
