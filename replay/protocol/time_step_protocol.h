// The requests with which the debugger reads a program's time steps. See
// resources/docs/internals/time-steps.md.
#pragma once

#include "replay/protocol/path_protocol.h"
#include "replay/protocol/visit_protocol.h"

namespace stopline::seek {

struct CallSamples;
struct LineVisits;

/// Integers to read in the frame that stands in a loop.
struct WatchedLoop {
    LineRange lines = {};
    /// A structure, or a pointer to one, stands for its integer members. Other expressions are ignored.
    std::vector<std::string> expressions = {};
    auto fields() { return std::tie(lines, expressions); }
};

/// Reads the stacks of some MPI calls of compiled code.
struct SampleRequest {
    static constexpr std::string_view kName = "samples";
    using Result = CallSamples;
    std::vector<std::uint64_t> calls = {}; ///< These are their first events, in ascending order.
    std::vector<WatchedLoop> loops = {};
    auto fields() { return std::tie(calls, loops); }
};

struct SampledInteger {
    std::uint64_t loop = 0; ///< This is an index of SampleRequest::loops.
    std::string expression = {};
    /// There is one value for each call. It is missing where no frame stands in the loop.
    std::vector<VisitValue> values = {};
    auto fields() { return std::tie(loop, expression, values); }
};

struct CallSamples {
    std::vector<SourceStack> stacks = {}; ///< There is one for each call.
    std::vector<SampledInteger> integers = {};
    auto fields() { return std::tie(stacks, integers); }
};

/// Lists the visits of a line in some short ranges. Unlike a VisitRequest it never starts gdb, so a value
/// that only gdb could read is missing.
struct PassRequest {
    static constexpr std::string_view kName = "passes";
    using Result = LineVisits;
    VisitRequest visits = {}; ///< Its range is ignored, and its limit applies to each of `ranges`.
    std::vector<ScanRange> ranges = {};
    bool beginsPass = false; ///< The line is the first one in the body of a loop.
    auto fields() { return std::tie(visits, ranges, beginsPass); }
};

struct RangeVisits {
    std::vector<Visit> visits = {};
    auto fields() { return std::tie(visits); }
};

struct LineVisits {
    int line = 0; ///< This is the first line with code from the requested one on, or 0 if there is none.
    std::string function = {};
    std::vector<RangeVisits> ranges = {};
    auto fields() { return std::tie(line, function, ranges); }
};

} // namespace stopline::seek
