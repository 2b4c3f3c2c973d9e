// Asks `stopline-seeker` to read the files of a history in place. The request is its input, and the reply its
// output.
#pragma once

#include "replay/protocol/history/history_folder.h"
#include "replay/protocol/history/history_index.h"
#include "replay/protocol/state_protocol.h"

namespace stopline::states {

inline constexpr std::string_view kSetsOption = "--sets";

struct SetsRequest {
    history::HistoryFolder folder = {};
    history::HistoryIndex index = {};
    std::vector<std::int32_t> ranks = {};
    std::string keptPrograms = {}; ///< This folder has copies of programs and libraries. It can be empty.
    std::string keptSources = {};  ///< See source::setKeptSources().
    /// Without a question, the reply has the curves of the first rank.
    std::optional<Question> question = {};
    auto fields() { return std::tie(folder, index, ranks, keptPrograms, keptSources, question); }
};

struct SetsReply {
    struct Rank {
        std::vector<Reading> sets = {}; ///< There is one for each complete set.
        auto fields() { return std::tie(sets); }
    };
    std::vector<Rank> ranks = {};
    std::vector<Curve> curves = {};
    std::string problem = {}; ///< It says why the curves have a gap, and follows "because".
    auto fields() { return std::tie(ranks, curves, problem); }
};

} // namespace stopline::states
