#pragma once

#include <cstdint>
#include <string>
#include <tuple>

namespace stopline::agent {

/// Compressed events, as in trace::RankImage. The debugger fetches them again when it saves a run.
struct TracePiece {
    std::uint64_t from = 0;
    std::string blocks;
    std::string start; ///< not empty if the blocks before `from` have been overwritten

    auto fields() { return std::tie(from, blocks, start); }
};

} // namespace stopline::agent
