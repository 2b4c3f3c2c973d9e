// The comparison of replays with the live run. A second seeker answers these requests.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::verify {

struct Verdict;

/// So many ranks are verified at the same time.
inline constexpr std::uint64_t kMostRanksAtOnce = 4;

/// Asks for the verdict on the interval with a segment. Query::mark is the stop of the live rank.
struct Request {
    static constexpr std::string_view kName = "verify";
    using Result = Verdict;
    std::uint64_t segment = 0;
    bool awaited = false; ///< the user waits, so it runs at normal priority
    /// Why the live rank cannot serve as the reference. It completes "rank N ...".
    std::string noPresent = {};
    std::vector<std::uint64_t> registers = {}; ///< of its stopped thread, in DWARF's order
    auto fields() { return std::tie(segment, awaited, noPresent, registers); }
};

/// Ends the Request before it.
struct CancelRequest {
    static constexpr std::string_view kName = "cancel verification";
    using Result = void;
};

/// A variable or an array that has other contents in the replay than in the live run.
/// A Digest stores it in the encoding of positional.h, so its fields() must not change.
struct Variable {
    std::string name;          ///< The name of the first differing element, such as "grid->u[17]".
    std::string root = {};     ///< the variable with which the name begins
    std::string function = {}; ///< The function that has `root` in its frame.
    std::string live = {};     ///< the element's values; empty if they are unknown
    std::string replayed = {};
    std::uint64_t begin = 0; ///< This and `end` are the replay's addresses of the array or heap block.
    std::uint64_t end = 0;
    auto fields() { return std::tie(name, root, function, live, replayed, begin, end); }
};

struct Verdict {
    enum class State : std::uint8_t {
        Exact, ///< nothing has been replayed, so the rank is a copy of the live one
        Verified,
        Pending,
        Impossible,
        Differs,
    };
    State state = State::Pending; ///< For several intervals, it is the greatest of their states.
    /// It completes "rank N ...". With Verified, it describes a harmless difference.
    std::string reason = {};
    std::uint64_t firstSegment = 0;
    std::uint64_t lastSegment = UINT64_MAX;
    std::uint64_t firstEvent = 0;
    std::uint64_t lastEvent = 0;
    bool toPresent = false; ///< The replay was compared with the stopped live rank.
    bool transient = false; ///< a later attempt may come to another result
    std::uint64_t comparedBytes = 0;
    std::vector<Variable> variables = {};
    bool moreVariables = false;
    auto fields() {
        return std::tie(state, reason, firstSegment, lastSegment, firstEvent, lastEvent, toPresent, transient,
                        comparedBytes, variables, moreVariables);
    }
};

} // namespace stopline::verify
