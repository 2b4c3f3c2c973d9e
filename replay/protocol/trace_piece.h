#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::agent {

/// Compressed events, as in trace::RankImage. The debugger fetches them again when it saves a run.
/// The agent of a recorder sends pieces without blocks by itself, just before the Trace frame that they
/// describe.
struct TracePiece {
    std::uint64_t from = 0;
    std::string blocks;
    std::string start; ///< not empty if the blocks before `from` have been overwritten
    // These two are as in trace::TraceSurvey.
    std::vector<std::string> bookmarks = {};
    std::vector<std::uint64_t> sites = {};

    auto fields() { return std::tie(from, blocks, start, bookmarks, sites); }
};

} // namespace stopline::agent
