// Shared memory between the verifier (V), the agent (A) and the library (L) in a replay.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::trace {

/// The buffer of MPI_Buffer_attach, as a process remembers it.
struct AttachedBuffer {
    std::uint64_t address = 0;
    std::uint64_t bytes = 0;
    std::uint64_t lastCall = 0; ///< This is the last call that could write to it.
};

/// Where each process of a rank lists the memory that MPI may write at any time. The stopped live rank cannot
/// be asked, so the verifier reads the lists itself. A pool starts with a pointer to its elements. If that is
/// null, they lie kPoolHeaderBytes into the pool.
struct TransferTables {
    static constexpr std::uint64_t kPoolHeaderBytes = 16;
    std::uint64_t entries; ///< This is the pool of pending transfers, which are numbered from 1.
    std::uint64_t count;   ///< This is the address of their 32-bit number.
    std::uint64_t entryBytes;
    std::uint64_t activeOffset; ///< These three are offsets in an entry.
    std::uint64_t effectsOffset;
    std::uint64_t effectBytesOffset;
    std::uint64_t bases;    ///< This is the pool of the pointers that effects are relative to.
    std::uint64_t attached; ///< This is the address of the AttachedBuffer.
};

struct VerifyOrder {
    std::int32_t verifier = 0; ///< This is the verifier's pid, or 0 if the replay is not one of the verifier.
    bool background = false;   ///< It runs only when a processor is idle.
    std::uint8_t fill = 0;     ///< The dead stack gets this byte after each logged call, unless it is 0.
    bool fillsHeap = false;    ///< New heap blocks get that byte too.
};

struct VerifyControl {
    VerifyOrder order;     // V
    TransferTables tables; // L
    /// L: the first segment that the process, or a replay that it descends from, has not copied from the live
    /// rank.
    std::atomic<std::uint64_t> origin;
    std::atomic<std::uint32_t> untouched; // L: 1 means that no code of the program has run since then.
};

/// A rank that is recorded with its data, or that runs alone, waits in MPI_Finalize while its memory is
/// hashed.
struct DigestControl {
    std::uint32_t wanted;             // A
    std::atomic<std::uint32_t> waits; // L: A futex word, which A resets.
    TransferTables tables;            // L
};

/// The checkpoints that serve only as the truth for the end of a run.
enum EndCheckpoint : std::uint8_t { kAtFinalize, kAtExit, kEndCheckpoints };

} // namespace stopline::trace
