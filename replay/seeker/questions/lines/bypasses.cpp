#include "replay/seeker/questions/lines/bypasses.h"

#include <algorithm>

namespace stopline::seek {

Bypasses bypassesOf(const expression::FlowGraph& graph, std::uint64_t entry, std::uint64_t jump,
                    const std::set<std::uint64_t>& avoided) {
    Bypasses found;
    std::set<std::uint64_t> continued;
    const std::set<std::uint64_t> after = graph.reachedFrom(jump, [&](std::uint64_t from, std::uint64_t to) {
        continued.insert(from);
        found.toItself = found.toItself || to == jump;
        return !avoided.contains(to);
    });
    found.toEnd = !std::ranges::includes(continued, after);
    const auto isFree = [&avoided](std::uint64_t from, std::uint64_t /*to*/) {
        return !avoided.contains(from);
    };
    found.fromEntry = graph.reachedFrom(entry, isFree).contains(jump);
    return found;
}

} // namespace stopline::seek
