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

/// Finds the arguments of a call by their roles. A derived class supplies `spec`, `site` and `words`.
class CallArguments {
  public:
    static constexpr Word kSiteOffsets = 4096; ///< A key has only the offset of the site in its page.

    [[nodiscard, gnu::always_inline]] bool has(this const auto& call, Role role) {
        return call.spec->roles[static_cast<std::size_t>(role)] >= 0;
    }
    [[nodiscard, gnu::always_inline]] std::uint32_t argument(this const auto& call, Role role) {
        return static_cast<std::uint8_t>(call.spec->roles[static_cast<std::size_t>(role)]);
    }
    template <typename T = Word>
    [[nodiscard, gnu::always_inline]] T get(this const auto& call, Role role) {
        return fromWord<T>(call.has(role) ? call.words[call.argument(role)] : 0);
    }
    /// Returns an element of an array of int, MPI_Aint or MPI_Count.
    [[nodiscard, gnu::always_inline]] std::int64_t element(this const auto& call, Role role, std::int64_t i) {
        const Word array = call.get(role);
        return (call.spec->wide >> call.argument(role) & 1) != 0 ? fromWord<const std::int64_t*>(array)[i]
                                                                 : fromWord<const int*>(array)[i];
    }

    /// Identifies the function, its caller and its integer arguments, wherever the program is loaded.
    [[nodiscard, gnu::always_inline]] std::uint64_t key(this const auto& call) {
        return call.keyAt(call.site);
    }
    /// Returns the key that the call would have at another site.
    [[nodiscard, gnu::always_inline]] std::uint64_t keyAt(this const auto& call, Word caller) {
        std::uint64_t hash = mix(call.spec->id, caller & (kSiteOffsets - 1));
#pragma GCC unroll 4
        for (unsigned rest = call.spec->integers; rest != 0; rest &= rest - 1) {
            hash = mix(hash, call.words[__builtin_ctz(rest)]);
        }
        // A datatype made from addresses describes the replay's memory only if they are the same.
        for (Word i = 0; call.get(Role::Displacements) != 0 && i < call.words[0]; ++i) {
            hash = mix(hash, call.element(Role::Displacements, i));
        }
        return hash;
    }

  private:
    static std::uint64_t mix(std::uint64_t hash, Word word) {
        hash = (hash ^ static_cast<std::uint64_t>(word)) * 0x9e3779b97f4a7c15ULL;
        return hash ^ hash >> 32;
    }
};

/// One call in progress: its description, its site and its arguments. Each thread has one in its ThreadCall.
/// The words can point into the program's memory, and are valid only during the call.
class LoggedCall : public CallArguments {
  public:
    const CallSpec* spec;
    Events events; ///< It is also None for a call that is made inside a traced one.
    bool begun;    ///< A callback or another thread's call has come between, so the begin event is past.
    bool resumed;  ///< The checkpoint was taken inside it, so its buffers may have changed.
    Word site;
    Word words[trace::kArgumentBases];
};

/// Refers to a LoggedCall, with a description that can be a constant. A function that takes a view is always
/// inlined, so that the compiler removes the branches that a frequent call cannot take. See frequent_calls.h.
class CallView : public CallArguments {
  public:
    /// `known` is null, or equal to the call's description.
    [[gnu::always_inline]] CallView(const LoggedCall& call, const CallSpec* known = nullptr)
        : spec(known != nullptr ? known : call.spec), events(call.events), site(call.site), words(call.words),
          m_call(call) {}
    [[gnu::always_inline]] operator const LoggedCall&() const { return m_call; }

    const CallSpec* spec;
    const Events& events;
    const Word& site;
    const Word* words;

  private:
    const LoggedCall& m_call;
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
