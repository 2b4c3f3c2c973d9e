// An MPI call as the data log sees it: a generated description of the function, and the arguments as words.
#pragma once

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/mpi/real.h"

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::preload {

/// Meaning of an argument. call_specs.py reads this list.
enum class Role : std::uint8_t {
    SendBuffer,
    SendCount,
    SendCounts,
    SendOffsets,
    SendType,
    SendTypes,
    RecvBuffer,
    RecvCount,
    RecvCounts,
    RecvOffsets,
    RecvType,
    RecvTypes,
    Count,
    Partitions,
    Source,
    Dest,
    Root,
    Comm,
    File,
    Request,
    Requests,
    RequestValue,
    Status,
    Statuses,
    Flag,
    Index,
    OutCount,
    Indices,
    Position,
    Displacements,
    SendTag,
    RecvTag,
    Operation,
    Window,
    WindowBase,
    WindowBytes,
    WindowUnit,
    Target,
    TargetOffset,
    TargetCount,
    TargetType,
    Last,
};

/// The work that a function needs beyond its plain outputs.
enum class Action : std::uint8_t {
    None,
    // These move data.
    Message,
    Bcast,
    Gather,
    Scatter,
    Allgather,
    Alltoall,
    Reduce,
    Allreduce,
    Exscan,
    ReduceScatter,
    NeighborGather,
    NeighborAlltoall,
    Fill,
    Access, ///< It accesses a window.
    Pack,
    // These do not.
    Init,
    Finalize,
    Start,
    Complete,
    FreeRequest,
    EndFileRead,
    SetAttribute,
    GetAttribute,
    CreateKey,
    AttachBuffer,
    DetachBuffer,
    CreateErrorHandler,
    CallErrorHandler,
    SetFileErrorHandler,
    UseFileName, ///< A failure runs the error handler of MPI_FILE_NULL.
    GetAddress,
    Allocate,
    Deallocate,
    RequestFromFortran,
    Cancel,
    StartGeneralized,
    CompleteGeneralized,
    AskForPartition,
    CommFromFortran,
    CreateOperator,
};

/// What a function does to a one-sided window.
enum class WindowAction : std::uint8_t {
    None,
    // In the order of trace::WindowFlavor.
    Create,
    Allocate,
    AllocateShared,
    CreateDynamic,
    // These use a window.
    Attach,
    Detach,
    Query,
    GetAttribute,
    Access,
    Lock,
    Sync,
    Post,
    Wait,
    // These also complete the rank's fetches.
    FlushLocal,
    Flush, ///< This includes an unlock.
    Fence,
    Complete,
    Free,
};

/// When the data of a call moves.
enum class Timing : std::uint8_t { Now, Request, Persistent, FileEnd, Epoch };
enum class Events : std::uint8_t { None, Call, Poll };
enum class Returns : std::uint8_t { Code, Integer, Handle };

/// An argument that points to results of the call.
struct Output {
    enum class Kind : std::uint8_t { None, Plain, Handle, Text };
    Kind kind;
    std::uint8_t argument;
    std::uint8_t bytes; ///< This is the size of one element.
    std::int8_t count;  ///< This argument holds the number of elements. It is -1 for a single element.
};

/// The description of one MPI function, which call_specs.py generates.
struct CallSpec {
    const char* name;
    std::uint32_t id;
    Events events;
    Action action;
    Timing timing;
    WindowAction window;
    trace::DataLimit limit; ///< Unless this is None, the function ends the log.
    Returns returns;
    std::uint16_t integers; ///< Bit i is set if argument i is an integer that a replay must repeat.
    std::uint16_t wide;     ///< Bit i is set if argument i points to 64-bit integers.
    /// These are argument numbers, with -1 for an absent role.
    std::int8_t roles[static_cast<std::size_t>(Role::Last)];
    Output outputs[5];
    bool waits; ///< It may wait for another process.
};

/// This function is generated. Returns null for an unknown id.
const char* loggedFunctionName(std::uint32_t id);

/// One call in progress: its description, its site and its arguments. Each thread has one in its ThreadCall.
/// The words can point into the program's memory, and are valid only during the call.
class LoggedCall {
  public:
    static constexpr Word kSiteOffsets = 4096; ///< A key has only the offset of the site in its page.

    const CallSpec* spec;
    Events events; ///< It is also None for a call that is made inside a traced one.
    bool begun;    ///< A callback or another thread's call has come between, so the begin event is past.
    bool resumed;  ///< The checkpoint was taken inside it, so its buffers may have changed.
    Word site;
    Word words[trace::kArgumentBases];

    [[nodiscard]] bool has(Role role) const { return spec->roles[static_cast<std::size_t>(role)] >= 0; }
    [[nodiscard]] std::uint32_t argument(Role role) const {
        return static_cast<std::uint8_t>(spec->roles[static_cast<std::size_t>(role)]);
    }
    template <typename T = Word>
    [[nodiscard]] T get(Role role) const {
        return fromWord<T>(has(role) ? words[argument(role)] : 0);
    }
    /// Returns an element of an array of int, MPI_Aint or MPI_Count.
    [[nodiscard]] std::int64_t element(Role role, std::int64_t i) const {
        return (spec->wide >> argument(role) & 1) != 0 ? get<const std::int64_t*>(role)[i]
                                                       : get<const int*>(role)[i];
    }

    /// Identifies the function, its caller and its integer arguments, wherever the program is loaded.
    [[nodiscard]] std::uint64_t key() const { return keyAt(site); }
    /// Returns the key that the call would have at another site.
    [[nodiscard]] std::uint64_t keyAt(Word caller) const {
        std::uint64_t hash = spec->id;
        const auto mix = [&hash](Word word) {
            hash = (hash ^ static_cast<std::uint64_t>(word)) * 0x9e3779b97f4a7c15ULL;
            hash ^= hash >> 32;
        };
        mix(caller & (kSiteOffsets - 1));
        for (unsigned rest = spec->integers; rest != 0; rest &= rest - 1) {
            mix(words[__builtin_ctz(rest)]);
        }
        // A datatype made from addresses describes the replay's memory only if they are the same.
        for (Word i = 0; get(Role::Displacements) != 0 && i < words[0]; ++i) {
            mix(element(Role::Displacements, i));
        }
        return hash;
    }
};

/// Looks up MPI's definition by its profiling name, or else by its plain one. Serial stand-ins for MPI may
/// lack the profiling names.
inline void* nextLocalFunction(const char* profilingName) {
    void* next = nextDefinition(profilingName);
    return next != nullptr ? next : nextDefinition(profilingName + 1);
}

using RankRange = int[3];

/// The MPI library's own definition of a local function, looked up once.
#define STOPLINE_LOCAL_MPI(name)                                                                             \
    [] {                                                                                                     \
        static const auto next = reinterpret_cast<decltype(&PMPI_##name)>(nextDefinition("PMPI_" #name));    \
        return next;                                                                                         \
    }()

} // namespace stopline::preload
