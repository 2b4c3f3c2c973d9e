// The search for the write of a number that a rank has read from a file.
#pragma once

#include "replay/protocol/mark.h"
#include "replay/protocol/written_line.h"

#include <string>
#include <tuple>

namespace stopline::inputs {

struct ReadNumber {
    static constexpr std::string_view kName = "read number";
    using Result = experiment::LineWrites;
    static constexpr std::size_t kContextBytes = 256;
    std::string before = {};
    std::string bytes = {}; ///< empty if the number is not from a file
    std::string after = {};
    bool isText = false;
    bool isMadeByJob = false; ///< the file has changed since the job began, or is gone
    seek::Mark until = {};    ///< the read, if the asked rank has made it
    auto fields() { return std::tie(before, bytes, after, isText, isMadeByJob, until); }
};

} // namespace stopline::inputs
