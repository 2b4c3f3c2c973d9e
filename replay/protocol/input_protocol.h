// Questions about a rank's inputs and its lack of memory. See resources/docs/internals/inputs.md.
#pragma once

#include "replay/protocol/experiment_protocol.h"
#include "replay/protocol/read_number.h"

namespace stopline::inputs {

struct Source;

/// Finds the input from which a value comes.
struct Request {
    static constexpr std::string_view kName = "input";
    using Result = Source;
    enum class Kind : std::uint8_t {
        Stored, ///< the value that the statement at `moment` stores in `cell`
        Held,   ///< the value that the cell has at that moment
    };
    Kind kind = Kind::Stored;
    seek::Mark moment = {};
    seek::Cell cell = {};
    bool mayBeScaled = false;
    auto fields() { return std::tie(kind, moment, cell, mayBeScaled); }
};

struct Source {
    enum class Kind : std::uint8_t {
        None,
        Line,
        Element,
        Argument,
        Variable,
        Text, ///< a line in a message or in a file that the job has made
    };
    Kind kind = Kind::None;
    std::string file = {};      ///< as the program has named it
    std::uint64_t position = 0; ///< the number of a line or an argument, or the offset of an element
    std::string text = {};
    bool isScaled = false; ///< the value is proportional to the input's number, or shifted against it
    ReadNumber number = {};
    auto fields() { return std::tie(kind, file, position, text, isScaled, number); }
};

/// A file that a rank was opening or reading shortly before its failure.
struct LastRead {
    enum class Kind : std::uint8_t { None, FailedOpen, EndOfFile, Line };
    Kind kind = Kind::None;
    Source source = {}; ///< at the end of a file, its position is the number of bytes
    seek::Spot spot = {};
    bool isAtEnd = false;          ///< the line is the last one, and the rank has tried to read on
    std::uint64_t wantedBytes = 0; ///< It is zero if the size is unknown.
    std::uint64_t soughtByte = 0;  ///< The target of the last seek.
    auto fields() { return std::tie(kind, source, spot, isAtEnd, wantedBytes, soughtByte); }
};

struct FailedAllocation {
    enum class Kind : std::uint8_t {
        None,
        Refused, ///< by the allocator, at whose entry `moment` is
        TooLong, ///< for a C++ container; `moment` is the jump that has found that
    };
    Kind kind = Kind::None;
    seek::Spot spot = {};
    seek::Mark moment = {};
    seek::Cell size = {}; ///< the argument
    std::uint64_t bytes = 0;
    auto fields() { return std::tie(kind, spot, moment, size, bytes); }
};

/// The blocks that one call stack has allocated in a late part of the run, and has not freed since.
struct KeptBlocks {
    std::vector<seek::Spot> stack = {}; ///< innermost first
    std::uint64_t bytes = 0;
    std::uint64_t count = 0;
    double share = 1; ///< The share of that part in the rank's calls.
    auto fields() { return std::tie(stack, bytes, count, share); }
};

/// The memory of a replay, in bytes.
struct Footprint {
    std::uint64_t event = 0;
    std::uint64_t allocated = 0; ///< since the first footprint
    std::uint64_t resident = 0;
    auto fields() { return std::tie(event, allocated, resident); }
};

/// Looks for a line among the rank's files.
struct LocateRequest {
    static constexpr std::string_view kName = "locate line";
    using Result = Source;
    std::string line = {};
    auto fields() { return std::tie(line); }
};

/// The bytes that the rank has read from a file.
struct ContentsRequest {
    static constexpr std::string_view kName = "file contents";
    using Result = std::string;
    std::string path = {}; ///< It is absolute.
    auto fields() { return std::tie(path); }
};

/// Finds the last read of a rank that has failed.
struct LastReadRequest {
    static constexpr std::string_view kName = "last read";
    using Result = LastRead;
};

/// Finds the failed allocation of a rank that has failed.
struct AllocationRequest {
    static constexpr std::string_view kName = "failed allocation";
    using Result = FailedAllocation;
};

struct FootprintsRequest {
    static constexpr std::string_view kName = "footprints";
    using Result = std::vector<Footprint>;
};

struct KeptBlocksRequest {
    static constexpr std::string_view kName = "kept blocks";
    using Result = KeptBlocks;
};

} // namespace stopline::inputs
