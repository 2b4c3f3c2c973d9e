#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

namespace stopline::source {

/// Insertions, deletions, replacements and swaps of neighbours count one each.
[[nodiscard]] inline std::size_t editDistance(std::string_view one, std::string_view other) {
    std::vector cost(one.size() + 1, std::vector<std::size_t>(other.size() + 1));
    for (std::size_t i = 0; i <= one.size(); ++i) {
        for (std::size_t j = 0; j <= other.size(); ++j) {
            if (i == 0 || j == 0) {
                cost[i][j] = i + j;
                continue;
            }
            cost[i][j] = std::min({cost[i - 1][j] + 1, cost[i][j - 1] + 1,
                                   cost[i - 1][j - 1] + (one[i - 1] != other[j - 1] ? 1 : 0)});
            if (i > 1 && j > 1 && one[i - 1] == other[j - 2] && one[i - 2] == other[j - 1]) {
                cost[i][j] = std::min(cost[i][j], cost[i - 2][j - 2] + 1);
            }
        }
    }
    return cost.back().back();
}

} // namespace stopline::source
