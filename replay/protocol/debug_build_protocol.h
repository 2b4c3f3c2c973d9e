// Queries about a second build of the program. The agent gives each query to the seeker of its mark's build.
#pragma once

#include "replay/protocol/seek_protocol.h"

namespace stopline::debug_build {

struct Run;
struct Deviation;

/// Starts the build if it is new, and replays it.
struct Request {
    static constexpr std::string_view kName = "debug build";
    using Result = Run;
    std::string path;
    std::uint64_t lastEvent = 0; ///< Zero means up to the rank's failure or exit.
    auto fields() { return std::tie(path, lastEvent); }
};

/// For the job's program.
struct CompareRequest {
    static constexpr std::string_view kName = "compare builds";
    using Result = Deviation;
};

/// A check that has failed, or a crash.
struct Report {
    std::string tool = {}; ///< empty for a crash without a message
    std::string text = {};
    int signal = 0; ///< It is zero if the program goes on.
    seek::Spot spot = {};
    std::vector<seek::Address> stack = {}; ///< return addresses, innermost first
    auto fields() { return std::tie(tool, text, signal, spot, stack); }
};

/// Code that the build has mapped.
struct Module {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    std::uint64_t offset = 0;
    std::string path;
    std::string buildId;
    auto fields() { return std::tie(begin, end, offset, path, buildId); }
};

/// All that the replays of the build have found so far, which may lie beyond the requested event.
struct Run {
    std::uint64_t lastEvent = 0;
    std::vector<Report> reports; ///< only the last one can have a signal
    std::string obstacle;        ///< why it cannot go on; completes "rank N ..."
    std::vector<Module> modules;
    std::vector<std::string> tools;        ///< whose checks the build has
    std::vector<std::string> missingFlags; ///< of the compiler, for the other checks of its languages

    [[nodiscard]] const Report* failure() const {
        return !reports.empty() && reports.back().signal != 0 ? &reports.back() : nullptr;
    }
    auto fields() { return std::tie(lastEvent, reports, obstacle, modules, tools, missingFlags); }
};

/// A value that the two builds send differently.
struct SentPair {
    std::uint64_t event = 0; ///< The end of the call, or zero if there is no such pair.
    std::uint64_t index = 0;
    std::string original = {};
    std::string other = {};
    std::string size = {}; ///< relative to the largest value in such messages; empty for an integer
    auto fields() { return std::tie(event, index, original, other, size); }
};

struct Deviation {
    std::uint64_t messages = 0;
    std::uint64_t differing = 0;
    std::uint64_t measured = 0; ///< So many of the differing messages were compared by their numbers.
    SentPair largest;
    SentPair jump; ///< the first difference that the rounding before it does not explain
    auto fields() { return std::tie(messages, differing, measured, largest, jump); }
};

} // namespace stopline::debug_build
