// The facts about checkpoints and replays that reach the debugger.
#pragma once

#include "tracelib/format/logs/data_log.h"
#include "tracelib/format/types.h"

namespace stopline::trace {

/// Why a rank's log ended early, or why it takes no checkpoints.
enum class DataLimit : std::uint32_t {
    None,
    OneSided,
    Processes,
    Threads,
    FreedReceive,
    /// The program uses generalized requests, partitioned arrival, sessions or data representations.
    Function,
    Datatype,
    Exec,
    Values, ///< Clock readings are no longer recorded.
    Memory,
    Disk,
    // These prevent a checkpoint only.
    Budget,
    BusyThread,
    Fork,
    Gpu, ///< It ends the log and the checkpoints.
};

enum class CheckpointKind : std::uint32_t {
    BeforeCall,     ///< It lies on entry to an MPI call, before its first event.
    AtEvent,        ///< No program code has run since the event: the start, the end of MPI_Init or of a gap.
    AfterLocalCall, ///< It follows a call without events that cannot be replayed.
    AtStop,         ///< It lies where gdb had stopped the rank.
};

struct CheckpointInfo {
    CheckpointKind kind = CheckpointKind::BeforeCall;
    std::uint32_t replayed = 0; ///< It is 1 if a past process has taken the checkpoint.
    std::uint64_t event = 0;
    std::uint64_t stop = 0; ///< This is the debugger's number of the stop.
    LogPosition position;
    TimeNs time = 0; ///< This is the execution time.
    /// This is the private memory, which is the most that the checkpoint can come to occupy.
    std::uint64_t bytes = 0;
    std::uint32_t assignments = 0;     ///< This is the number of the user's assignments that it contains.
    std::uint16_t afterAssignment = 0; ///< It is 1 if no earlier checkpoint can stand in for this one.
    /// It is 1 if it was taken by a past process that may differ from the live run.
    std::uint16_t inexact = 0;
};

// Further values of CheckpointInfo::inexact.
/// The checkpoint lies in a parallel region whose tasks the OpenMP runtime holds, or descends from such a
/// one. Its replays cannot follow the logged tasks, but those from an earlier checkpoint can.
inline constexpr std::uint16_t kLastResort = 2;
/// Such a checkpoint becomes a last resort if its region gets a task.
inline constexpr std::uint16_t kBeforeTasks = 3;

[[nodiscard]] constexpr bool isLastResort(const CheckpointInfo& info) {
    return info.inexact == kLastResort;
}

/// Returns the stop number of the checkpoint that follows an assignment, in the call with this serial number.
[[nodiscard]] constexpr std::uint64_t assignmentStop(std::uint64_t call) {
    return std::uint64_t{1} << 62 | call;
}

/// How a replay ended.
enum class PastEnd : std::uint32_t {
    None,
    Present, ///< The next call is not in the log, or the program exits.
    Gap,     ///< The call in progress cannot be replayed; a checkpoint may follow it.
    Failed,
};

} // namespace stopline::trace
