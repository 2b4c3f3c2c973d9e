// The search for the statement that has written a line of a text file.
#pragma once

#include "replay/protocol/seek_protocol.h"

#include <cstdint>
#include <string>
#include <tuple>

namespace stopline::experiment {

struct LineWrites;

/// A replay does not know the names of its files, so the text around a line tells it from equal ones.
struct WrittenLine {
    static constexpr std::string_view kName = "written line";
    using Result = LineWrites;
    static constexpr std::size_t kContextBytes = 4096;
    std::string before;
    std::string line; ///< with its end, if it has one
    std::string after;
    auto fields() { return std::tie(before, line, after); }
};

struct LineWrites {
    bool hasContext = false; ///< the rank has also written the text around them
    std::uint64_t count = 0;
    seek::Spot statement = {};                ///< It has made the last of these writes.
    std::optional<seek::Operand> number = {}; ///< For an inputs::ReadNumber, if it was found there.
    auto fields() { return std::tie(hasContext, count, statement, number); }
};

} // namespace stopline::experiment
