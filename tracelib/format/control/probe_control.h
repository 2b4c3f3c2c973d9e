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
        std::uint64_t counts; ///< pointer to one count for each peer; 0: one count for all
        std::uint64_t bytes;  ///< of one count of a contiguous type; 0: unknown
        TypeSignature signature;
    };
    char name[48];
    Movement movement;
    bool inPlace; ///< the data to send is in the receive buffer
    std::uint8_t countBytes;
    Buffer send;
    Buffer receive;
    std::uint64_t position; ///< of MPI_Pack and MPI_Unpack
    std::uint64_t words[kArgumentBases];
    std::uint64_t bases;    ///< pointer to the remembered bases
    std::uint64_t repeated; ///< pointer to the effects that the call has if the log has no record of it
    std::uint64_t repeatedBytes;
};

/// Why the library has executed a breakpoint instruction.
enum class ProbeTrap : std::uint32_t { None, Ready, BeforeCall, AfterCall, Ended, Memory };

struct ProbeControl {
    std::uint32_t enabled;               // S
    std::atomic<std::uint32_t> attached; // S: futex word
    std::uint64_t beforeCall;            // S: traps on entry to the call with this serial number
    std::uint64_t afterCalls;            // S: traps on return to the program once so many calls are complete
    std::uint32_t privateCheckpoint;     // S: 1: the next checkpoint takes ReplayControl::ownSlot
    std::uint64_t stop;                  // S: in place of DataControl::stop
    std::atomic<std::uint32_t> waiting;  // L: 1: it can be traced now
    ProbeTrap trap;                      // L
    std::uint64_t copyFunctions[2];      // L: memcpy and memmove
    std::uint64_t memoryCheck;           // L: the address of its MemoryControl
    CallFacts call;                      // L: at ProbeTrap::BeforeCall
};

} // namespace stopline::trace
