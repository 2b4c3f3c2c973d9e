// The control flow of one run, for a comparison with another one. See resources/docs/internals/comparing.md.
#pragma once

#include "replay/protocol/seek_protocol.h"

namespace stopline::seek {

struct Path;

/// OriginRequest::term for the operands of the last store alone, with the previous value as one of them.
inline constexpr std::uint64_t kLastUpdate = UINT64_MAX;

struct SourceFrame {
    std::string file;
    int line = 0;
    std::string function = {};
    friend auto operator<=>(const SourceFrame&, const SourceFrame&) = default;
    auto fields() { return std::tie(file, line, function); }
};
/// The program's own frames with the inlined ones, outermost first.
using SourceStack = std::vector<SourceFrame>;

/// The lines of a statement.
struct LineRange {
    std::string file;
    int first = 0;
    int last = 0;
    [[nodiscard]] bool holds(const std::string& otherFile, int line) const {
        return first <= line && line <= last && file == otherFile;
    }
    auto fields() { return std::tie(file, first, last); }
};

/// The part of a run between two events, in terms that another run shares.
struct Stretch {
    std::uint64_t event = 0;   ///< The event after which the stretch begins.
    std::uint64_t thread = 0;  ///< The thread's number in the thread log. The main thread is 0.
    std::uint64_t segment = 0; ///< For another thread, only this segment counts. The first is 0.
    friend bool operator==(const Stretch&, const Stretch&) = default;
    auto fields() { return std::tie(event, thread, segment); }
};

/// Records the branches on the way to the statement at the end of `lines`.
struct PathRequest {
    static constexpr std::string_view kName = "path";
    using Result = Path;
    std::vector<LineRange> lines = {};
    Stretch stretch = {};
    std::string instruction = {};
    bool hasMark = false;    ///< the query's mark lies in the stretch
    std::uint64_t index = 0; ///< a path ends at the mark if it has so many decisions by then
    std::uint64_t ordinal = 0;
    std::uint64_t mostRecords = UINT64_MAX; ///< ends a path that may be endless
    auto fields() { return std::tie(lines, stretch, instruction, hasMark, index, ordinal, mostRecords); }
};

struct ProgramFiles {
    std::vector<std::string> sources;
    std::int64_t builtAt = 0; ///< The time of the newest file with such code, in seconds since the epoch.
    auto fields() { return std::tie(sources, builtAt); }
};

/// The last calls that start a communication, earliest first.
struct CallList {
    std::vector<SourceStack> stacks;
    std::vector<std::uint64_t> events;
    std::vector<std::uint64_t> stackNumbers; ///< one for each event
    auto fields() { return std::tie(stacks, events, stackNumbers); }
};

/// One execution of an instruction.
struct ExecutedPlace {
    Mark moment;
    Stretch stretch;
    SourceStack stack;
    std::string instruction; ///< its name
    bool hasMoment = true;   ///< false for a paused rank, which may be in an endless loop
    auto fields() { return std::tie(moment, stretch, stack, instruction, hasMoment); }
};

/// One way out of a branch.
struct Decision {
    SourceFrame branch;
    int way = 0;      ///< equal in two builds, even if they test opposite conditions
    int nextLine = 0; ///< The line at which the program goes on.
    auto fields() { return std::tie(branch, way, nextLine); }
};

/// The branches that have decided whether a statement runs in one calling context.
struct Path {
    /// So many of the requested lines have code. Nothing else is set unless all have.
    std::uint64_t levelsWithCode = 0;
    SourceStack start; ///< the call after which the stretch begins
    std::vector<Decision> decisions;
    std::string sequence;       ///< 16-bit indices of decisions, compressed by zlib
    std::uint64_t length = 0;   ///< The number of decisions in the sequence.
    std::uint64_t position = 0; ///< the number of decisions before the mark
    std::uint64_t ordinal = 0;  ///< the executions of the instruction between the last of them and the mark
    std::uint64_t records = 0;  ///< It counts the records of all sites, also under other callers.
    auto fields() {
        return std::tie(levelsWithCode, start, decisions, sequence, length, position, ordinal, records);
    }
};

/// Finds decision number `index` of a path. The result has no pc if the replay has gone another way.
struct BranchRequest {
    static constexpr std::string_view kName = "branch";
    using Result = Spot;
    PathRequest path = {};
    auto fields() { return std::tie(path); }
};

/// Like BranchRequest, but it finds the `ordinal`-th `instruction` after `index` decisions.
struct CounterpartRequest {
    static constexpr std::string_view kName = "counterpart";
    using Result = Spot;
    PathRequest path = {};
    auto fields() { return std::tie(path); }
};

struct FilesRequest {
    static constexpr std::string_view kName = "files";
    using Result = ProgramFiles;
};

/// The result has a frame with the function of each statement.
struct OwnersRequest {
    static constexpr std::string_view kName = "owners";
    using Result = SourceStack;
    std::vector<LineRange> lines = {};
    auto fields() { return std::tie(lines); }
};

/// Lists the calls up to this one.
struct CallsRequest {
    static constexpr std::string_view kName = "calls";
    using Result = CallList;
    std::uint64_t call = 0; ///< The first event of a call.
    auto fields() { return std::tie(call); }
};

/// Describes the place of a call, or else that of the query's mark.
struct PlaceRequest {
    static constexpr std::string_view kName = "place";
    using Result = ExecutedPlace;
    std::uint64_t call = 0; ///< The first event of a call. Zero means none.
    auto fields() { return std::tie(call); }
};

/// Describes the place of a live rank that has failed or is paused at the query's mark.
struct StopPlaceRequest {
    static constexpr std::string_view kName = "place of stop";
    using Result = ExecutedPlace;
};

} // namespace stopline::seek
