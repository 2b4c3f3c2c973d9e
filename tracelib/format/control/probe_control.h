// Shared memory between the seeker (S) and the library (L) in a probe, a past process that the seeker traces.
#pragma once

#include "tracelib/format/logs/data_log.h"

#include <atomic>

namespace stopline::trace {

/// How the data that a call delivers relates to the data that its peers send.
enum class Movement : std::uint8_t {
    None,
    Message,
    Broadcast,
    Gather,
    Scatter,
    Alltoall,
    Reduce,
    ReduceScatter,
    NeighborGather,
    NeighborAlltoall,
    Pack,
    Unpack,
};

/// The call that a probe is about to replay. Pointers are addresses in the probe.
struct CallFacts {
    struct Buffer {
        std::uint32_t argument;
        /// This points to one count for each peer. It is 0 if all peers have the same count.
        std::uint64_t counts;
        std::uint64_t bytes; ///< This is the size of one element of a contiguous type, or 0 if it is unknown.
        TypeSignature signature;
    };
    char name[48];
    Movement movement;
    bool inPlace; ///< The data to send is in the receive buffer.
    std::uint8_t countBytes;
    Buffer send;
    Buffer receive;
    std::uint64_t position; ///< This is the position argument of MPI_Pack and MPI_Unpack.
    std::uint64_t words[kArgumentBases];
    std::uint64_t bases;    ///< This points to the remembered bases.
    std::uint64_t repeated; ///< This points to the effects that the call has if the log has no record of it.
    std::uint64_t repeatedBytes;
};

/// Why the library has executed a breakpoint instruction.
enum class ProbeTrap : std::uint32_t { None, Ready, BeforeCall, AfterCall, Ended, Memory };

struct ProbeControl {
    std::uint32_t enabled;               // S
    std::atomic<std::uint32_t> attached; // S: A futex word.
    std::uint64_t beforeCall;            // S: Traps on entry to the call with this serial number.
    std::uint64_t afterCalls;            // S: Traps on return to the program once so many calls are complete.
    std::uint32_t privateCheckpoint;     // S: 1 means that the next checkpoint takes ReplayControl::ownSlot.
    std::uint64_t stop;                  // S: It takes the place of DataControl::stop.
    std::atomic<std::uint32_t> waiting;  // L: 1 means that it can be traced now.
    ProbeTrap trap;                      // L
    std::uint64_t copyFunctions[2];      // L: Memcpy and memmove.
    std::uint64_t memoryCheck;           // L: The address of its MemoryControl.
    CallFacts call;                      // L: It is valid at ProbeTrap::BeforeCall.
};

} // namespace stopline::trace
