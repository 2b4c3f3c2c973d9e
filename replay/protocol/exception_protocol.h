// The exceptions of C++ and the panics of Rust. Both go through the platform's unwinder.
#pragma once

#include "replay/protocol/path_protocol.h"

namespace stopline::seek {

struct Thrown {
    ExecutedPlace place = {}; ///< The call in the program's own code that has thrown it.
    bool isPanic = false;
    bool isCaught = false;    ///< A handler has begun, so the stack is no longer being unwound.
    std::string type = {};    ///< It is empty for a panic.
    std::string message = {}; ///< It is empty unless it can be read without a call into the program.
    auto fields() { return std::tie(place, isPanic, isCaught, type, message); }
};

/// Finds the last exception shortly before the query's mark.
struct LastThrowRequest {
    static constexpr std::string_view kName = "last throw";
    using Result = std::optional<Thrown>;
};

/// Finds a recent exception for which the rank is still unwinding, or running a handler, at a call.
struct OpenThrowRequest {
    static constexpr std::string_view kName = "open throw";
    using Result = std::optional<Thrown>;
    std::uint64_t call = 0; ///< The first event of the call.
    auto fields() { return std::tie(call); }
};

} // namespace stopline::seek
