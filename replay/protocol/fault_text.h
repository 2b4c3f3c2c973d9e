#pragma once

#include <string>
#include <tuple>

namespace stopline::agent {

/// A problem that the user must know of. An agent sends it on Channel::Fault.
struct FaultText {
    std::string code;   ///< A stable word, such as "program-missing".
    std::string text;   ///< It names the thing that is wrong.
    std::string remedy; ///< It may be empty.
    auto fields() { return std::tie(code, text, remedy); }
};

} // namespace stopline::agent
