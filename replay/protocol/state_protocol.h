// The requests of the search over time, which read a rank's state at moments and not at a line. See
// resources/docs/internals/over-time.md.
#pragma once

#include "replay/protocol/path_protocol.h"
#include "replay/protocol/question_protocol.h"
#include "replay/protocol/visit_protocol.h"

namespace stopline::states {

/// What to read at each moment.
struct Question {
    std::string expression = {}; ///< Without one, a reading has the stack.
    /// The names are first sought in the frame that stands in this loop. It can be empty.
    seek::LineRange loop = {};
    std::string function = {};              ///< It has the loop. Python's frames are known by it.
    std::vector<std::string> integers = {}; ///< They are read in that frame, as for a seek::WatchedLoop.
    auto fields() { return std::tie(expression, loop, function, integers); }
};

enum class OverRanks : std::uint8_t { No, Sum, Min, Max };

/// A part of the expression that one rank can compute alone.
struct Operand {
    OverRanks overRanks = OverRanks::No;
    seek::VisitValue value = {};
    auto fields() { return std::tie(overRanks, value); }
};

/// With the expression's text, this gives the formula that combines the operands.
struct Formula {
    std::uint8_t dialect = 0;             ///< Only the seeker interprets it.
    std::vector<std::string> hidden = {}; ///< The program has its own meaning for these names.
    friend bool operator==(const Formula&, const Formula&) = default;
    auto fields() { return std::tie(dialect, hidden); }
};

struct Reading {
    std::uint64_t event = 0;  ///< This is the rank's last one up to the moment.
    std::string problem = {}; ///< It says why there are no operands, and follows "because".
    Formula formula = {};
    std::vector<Operand> operands = {};
    std::vector<seek::NamedValue> integers = {};
    seek::SourceStack stack = {};
    bool isRefused = false;   ///< The problem lies in the expression or its names, and not in the state.
    bool hasSnapshot = false; ///< A later replay can start at this moment.
    auto fields() {
        return std::tie(event, problem, formula, operands, integers, stack, isRefused, hasSnapshot);
    }
};

/// Gives one reading for each moment, or for each checkpoint if there are no moments.
struct ReadingsRequest {
    static constexpr std::string_view kName = "states";
    using Result = std::vector<Reading>;
    Question question = {};
    /// They ascend. One without an address is the entry of the call that follows its event.
    std::vector<seek::Spot> moments = {};
    bool goesOn = false; ///< Later moments will be asked for, so a snapshot at the last one is useful.
    auto fields() { return std::tie(question, moments, goesOn); }
};

/// A partial answer to a ChangeRequest.
struct ElementBlock {
    bool isAfter = false;
    std::uint64_t first = 0; ///< The elements count in the order in which the language stores them.
    std::vector<double> values = {};
    auto fields() { return std::tie(isAfter, first, values); }
};

/// NumPy counts the elements of a slice from 0. This maps them to those of the sliced array.
struct SliceOrigin {
    std::int64_t first = 0;
    std::int64_t step = 1;
    auto fields() { return std::tie(first, step); }
};

struct ElementsRead {
    bool isPython = false;
    std::vector<SliceOrigin> origins = {}; ///< Python has one for each range, in the order of the subscripts.
    auto fields() { return std::tie(isPython, origins); }
};

/// Reads all elements of an array or slice at two moments.
struct ChangeRequest {
    static constexpr std::string_view kName = "change";
    using Result = ElementsRead;
    Question question = {};
    seek::Spot before = {};
    std::optional<seek::Spot> after = {}; ///< Without it, that moment is the query's mark.
    auto fields() { return std::tie(question, before, after); }
};

struct CurvePoint {
    std::uint64_t number = 0; ///< The results count from 1.
    std::uint64_t event = 0;  ///< This is the end of the call.
    seek::VisitValue value = {};
    auto fields() { return std::tie(number, event, value); }
};

/// The results of one element of a small reduction.
struct Curve {
    std::string function = {};
    std::uint64_t element = 0;
    std::uint64_t elements = 1;
    /// The same call always comes `turns` times in a row, as in a wrapper for several quantities.
    std::uint64_t turn = 0;
    std::uint64_t turns = 1;
    std::uint64_t count = 0;
    /// A long curve keeps its ends, and the extremes and the first NaN of each stretch.
    std::vector<CurvePoint> points = {};
    auto fields() { return std::tie(function, element, elements, turn, turns, count, points); }
};

/// Reads the data log, and replays nothing.
struct CurvesRequest {
    static constexpr std::string_view kName = "curves";
    using Result = std::vector<Curve>;
};

/// `stopline-seeker` reads a Computation from its input, and writes one seek::VisitValue for each row.
inline constexpr std::string_view kComputeOption = "--compute";

struct Computation {
    struct Row {
        Formula formula = {};
        std::vector<seek::VisitValue> operands = {};
        auto fields() { return std::tie(formula, operands); }
    };
    std::string expression = {};
    std::vector<Row> rows = {};
    auto fields() { return std::tie(expression, rows); }
};

} // namespace stopline::states
