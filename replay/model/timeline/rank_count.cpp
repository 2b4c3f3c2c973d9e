#include "replay/model/timeline/rank_count.h"

#include <algorithm>

namespace stopline::replay {

std::string rankCountSuffix(std::vector<RankId> ranks) {
    std::ranges::sort(ranks);
    ranks.erase(std::unique(ranks.begin(), ranks.end()), ranks.end());
    std::size_t runs = 0;
    for (std::size_t i = 0; i < ranks.size(); ++i) {
        if (i == 0 || ranks[i].value() != ranks[i - 1].value() + 1) {
            ++runs;
        }
    }
    return runs < kManyRuns ? std::string() : " (" + std::to_string(ranks.size()) + " ranks)";
}

} // namespace stopline::replay
