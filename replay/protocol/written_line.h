// The search for the statement that has written a line of a text file.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>

namespace stopline::experiment {

/// A replay does not know the names of its files, so the text around a line tells it from equal ones.
struct WrittenLine {
    static constexpr std::string_view kName = "written line";
    static constexpr std::size_t kContextBytes = 4096;
    std::string before;
    std::string line; ///< with its end, if it has one
    std::string after;
    auto fields() { return std::tie(before, line, after); }
};

/// The answer's result. Its spot belongs to the last of these writes.
struct LineWrites {
    bool hasContext = false; ///< the rank has also written the text around them
    std::uint64_t count = 0;
    auto fields() { return std::tie(hasContext, count); }
};

} // namespace stopline::experiment
