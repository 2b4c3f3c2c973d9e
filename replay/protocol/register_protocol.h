// Values that optimised code keeps in registers, or has dropped.
#pragma once

#include "replay/protocol/mark.h"
#include "replay/protocol/seek_protocol.h"

namespace stopline::seek {

struct LastValue;

/// A frame as gdb shows it.
struct StoppedFrame {
    Address pc = 0; ///< This and `sp` are those of the machine's frame.
    Address sp = 0;
    int inlineDepth = 0; ///< Zero means the function that owns the machine's frame.
    /// The line that is about to begin. Zero means the state after all statements that begin at `pc`.
    int line = 0;
    auto fields() { return std::tie(pc, sp, inlineDepth, line); }
};

/// A number or pointer that is a local variable, or a part of one.
struct LocalPart {
    std::string variable;
    int line = 0; ///< of the declaration
    std::uint64_t offset = 0;
    std::uint64_t size = 0;
    bool pointer = false;
    auto fields() { return std::tie(variable, line, offset, size, pointer); }
};

struct RegisterRequest {
    static constexpr std::string_view kName = "registers";
    using Result = std::vector<LastValue>;
    enum class Task : std::uint8_t {
        LastValues, ///< there is a LastValue for each of the `parts`
        Starts,     ///< Like LastValues, but only with values that can be followed.
    };
    Task task = Task::LastValues;
    StoppedFrame frame = {};
    std::vector<LocalPart> parts = {};

    auto fields() { return std::tie(task, frame, parts); }
};

/// A place in the source file of the frame's function.
struct SourcePoint {
    int line = 0;
    int column = 0; ///< It is zero if the column is unknown.
    friend auto operator<=>(const SourcePoint&, const SourcePoint&) = default;
    auto fields() { return std::tie(line, column); }
};

struct LastValue {
    std::string whyNone = {}; ///< empty if there is a value
    HeldValue held = {};
    std::string shown = {}; ///< the bytes, with a pointer as in the process that the user sees
    int line = 0;
    bool earlierIteration = false;
    bool foreignAddress = false;         ///< a pointer whose block was not found in that process
    std::vector<SourcePoint> since = {}; ///< the statements that may have run afterwards
    auto fields() { return std::tie(whyNone, held, shown, line, earlierIteration, foreignAddress, since); }
};

/// The value that has made an instruction fail.
struct CrashCause {
    std::string role; ///< "the pointer of a read at 0x8"
    bool pointer = true;
    HeldValue held = {};
    auto fields() { return std::tie(role, pointer, held); }
};

/// Finds the cause for a rank that has crashed at the query's mark.
struct CrashRequest {
    static constexpr std::string_view kName = "crash";
    using Result = CrashCause;
};

} // namespace stopline::seek
