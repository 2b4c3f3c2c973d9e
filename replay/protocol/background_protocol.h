#pragma once

#include "replay/protocol/seek_protocol.h"

#include <utility>

namespace stopline::seek {

/// A query for which no command waits. The seeker drops it when the next query arrives, and reports neither
/// progress nor trust. An empty one serves to cancel its predecessor.
struct BackgroundRequest {
    static constexpr std::string_view kName = "background";
    using Result = void; ///< The answer has the result of the inner request.
    Query inner = {};    ///< it gets the mark and the libraries of the outer query
    auto fields() { return std::tie(inner); }
};

[[nodiscard]] inline Query inBackground(Query query) {
    Mark mark = std::exchange(query.mark, {});
    return {BackgroundRequest{std::move(query)}, std::move(mark)};
}

} // namespace stopline::seek
