// The requests of `counts`, `why`, `writes` and `walk`. Each is followed by the type of its answer's result.
#pragma once

#include "replay/protocol/path_protocol.h"
#include "replay/protocol/visit_protocol.h"

namespace stopline::seek {

struct FileCounts;
struct LineReasons;
struct WriteList;
struct WalkedCall;

struct CountRequest {
    static constexpr std::string_view kName = "counts";
    using Result = std::vector<FileCounts>;
    ScanRange range;
    /// A function, or the end of a path. If it is empty, all lines that have run are counted.
    std::string subject;
    auto fields() { return std::tie(range, subject); }
};

struct LineCount {
    int line = 0;
    std::uint64_t count = 0;
    bool isBlurred = false; ///< Optimisation has blurred the count.
    auto fields() { return std::tie(line, count, isBlurred); }
};

struct FileCounts {
    std::string file;
    std::vector<LineCount> lines = {}; ///< those with code, ascending
    auto fields() { return std::tie(file, lines); }
};

struct NamedValue {
    std::string name;
    VisitValue value;
    auto fields() { return std::tie(name, value); }
};

struct WhyRequest {
    static constexpr std::string_view kName = "why";
    using Result = LineReasons;
    ScanRange range;
    std::string file;
    int line = 0;
    auto fields() { return std::tie(range, file, line); }
};

/// The executions of a branch that have gone one way, and the last of them.
struct BranchOutcome {
    bool leadsToLine = false;
    std::uint64_t count = 0;
    Spot spot = {};
    std::vector<NamedValue> operands = {};
    auto fields() { return std::tie(leadsToLine, count, spot, operands); }
};

struct LineReasons {
    int line = 0; ///< The first line with code from the requested one on.
    std::uint64_t runs = 0;
    bool isBlurred = false;
    std::vector<std::string> uncalled = {}; ///< the functions on the way to the line that were never entered
    std::vector<BranchOutcome> outcomes = {};
    /// A branch has led towards the line, which has not run: the rank is on its way, or a call has not
    /// returned.
    bool isUnreached = false;
    auto fields() { return std::tie(line, runs, isBlurred, uncalled, outcomes, isUnreached); }
};

/// The Python stacks of the latest MPI calls. The answer is a CallList, which is empty for other programs.
struct PythonStacksRequest {
    static constexpr std::string_view kName = "python-stacks";
    using Result = CallList;
    ScanRange range;
    /// mpi4py makes several calls for one visit of a line. The stacks of the later ones then end in an empty
    /// frame.
    bool marksFurtherCalls = false;

    auto fields() { return std::tie(range, marksFurtherCalls); }
};

/// The writes before the query's mark, which is the shown place.
struct WriteRequest {
    static constexpr std::string_view kName = "writes";
    using Result = WriteList;
    ScanRange range;
    Cell cell;
    bool isInReplay = false;     ///< the address is not that of the shown process
    std::string expression = {}; ///< It names the cell, perhaps through a pointer or as a bit field.
    auto fields() { return std::tie(range, cell, isInReplay, expression); }
};

struct Write {
    Spot spot; ///< just after the store
    std::string bytes;
    std::string by = {}; ///< a function of MPI or of a library
    SourceStack stack = {};
    auto fields() { return std::tie(spot, bytes, by, stack); }
};

struct WriteList {
    enum class Begin : std::uint8_t { Program, Range, Call, Allocation, Lost, Limit };
    std::vector<Write> writes = {}; ///< earliest first
    Begin begin = Begin::Program;   ///< Where the time that the writes cover begins.
    Spot birth = {};                ///< of the call or the allocation
    auto fields() { return std::tie(writes, begin, birth); }
};

struct WalkRequest {
    static constexpr std::string_view kName = "walk";
    using Result = WalkedCall;
    ScanRange range;
    std::string function;     ///< If it is empty, the call at the query's mark is walked up to that mark.
    std::uint64_t number = 0; ///< Calls count from 1. Zero means the last call.
    auto fields() { return std::tie(range, function, number); }
};

/// The values that one line has assigned to one target.
struct Assignments {
    static constexpr std::size_t kFirstValues = 3;
    std::string target;
    std::uint64_t count = 0;
    std::vector<VisitValue> values = {}; ///< the first ones, and the last
    auto fields() { return std::tie(target, count, values); }
};

struct WalkedLine {
    Spot first;
    std::uint64_t count = 0;
    std::vector<Assignments> assignments = {};
    std::vector<std::string> callees = {};
    auto fields() { return std::tie(first, count, assignments, callees); }
};

struct WalkedCall {
    std::string function = {};
    std::uint64_t number = 0; ///< This and `calls` are zero if they are unknown.
    std::uint64_t calls = 0;
    std::vector<NamedValue> arguments = {};
    std::vector<WalkedLine> lines = {}; ///< ascending
    bool hasReturned = false;
    std::vector<VisitValue> result = {}; ///< at most one
    bool isBlurred = false;
    auto fields() {
        return std::tie(function, number, calls, arguments, lines, hasReturned, result, isBlurred);
    }
};

} // namespace stopline::seek
