// Shared memory between the agent (A) and the library (L) for the data log, checkpoints and past processes.
// Descriptors are the agent's; the library opens them through /proc.
#pragma once

#include "tracelib/format/control/checkpoint_info.h"
#include "tracelib/format/control/end_control.h"
#include "tracelib/format/control/fidelity.h"
#include "tracelib/format/control/history_control.h"
#include "tracelib/format/control/image_control.h"
#include "tracelib/format/control/pause_control.h"
#include "tracelib/format/control/probe_control.h"
#include "tracelib/format/control/recent_control.h"
#include "tracelib/format/control/rest_control.h"
#include "tracelib/format/control/trust_control.h"
#include "tracelib/format/control/verify_control.h"
#include "tracelib/format/logs/log_output.h"
#include "tracelib/format/logs/thread_log.h"
#include "tracelib/format/mapping.h"

#include <atomic>

namespace stopline::trace {

/// Offset in the mapping's header page of the descriptor of the DataControl file (int32; 0: no data log).
inline constexpr std::size_t kDataDescriptorOffset = kHeaderBytes - 8;
static_assert(sizeof(MappingHeader) <= kDataDescriptorOffset);

/// Asks the threads of a rank to take part in a checkpoint. valgrind reserves 64.
inline constexpr int kCheckpointSignal = 62;

/// Why the live rank must not fork.
enum class ForkHazard : std::uint32_t { None, PinnedMemory, ExcludedMemory, Requested };

/// CheckpointInfo::replayed of a checkpoint that a shadow has taken in place of such a rank.
inline constexpr std::uint32_t kStandsInForLive = 2;
/// The same of a checkpoint that divides a long gap in the history.
inline constexpr std::uint32_t kFillsGap = 3;
/// False for the checkpoints that only shorten the way to a place.
[[nodiscard]] constexpr bool isHistory(const CheckpointInfo& info) {
    return info.replayed == 0 || info.replayed == kStandsInForLive;
}

/// One stream's memory ring. The library fills a free chunk and marks it full, and the agent writes it to
/// the stream's file at its position. Without a free chunk the library writes to the file itself.
struct StreamRing {
    static constexpr std::size_t kChunks = 16;
    static constexpr std::size_t kChunkBytes = std::size_t{256} << 10;
    enum class ChunkState : std::uint32_t { Free, Filling, Full };
    struct Chunk {
        std::atomic<ChunkState> state;
        std::atomic<std::uint32_t> used;
        std::atomic<std::uint64_t> position;
    };

    std::int32_t descriptor;           // A
    std::uint64_t ringBytes;           // A: see log_file.h
    std::atomic<std::uint64_t> length; // L: of the completed calls
    Chunk chunks[kChunks];
    WriteRoute route; // L or A
    alignas(kDirectAlignment) std::byte data[kChunks][kChunkBytes + kDirectAlignment];
};

/// Further chunks for busy streams; see log_chunks.h.
struct LargeChunks {
    static constexpr std::size_t kBytes = std::size_t{2} << 20;
    static constexpr std::size_t kFewest = 6;
    static constexpr std::size_t kCount = 32;

    std::int32_t descriptor; // A: of their LargeChunkData
    std::uint32_t count;     // A: that the rank may use; 0: none
    StreamRing::Chunk chunks[kCount];
};

struct CheckpointSlot {
    static constexpr std::uint32_t kFromSeeker = 1U << 30; ///< in `request`: the descriptor is the seeker's
    static constexpr std::uint32_t kFromVerifier = 1U << 29;
    /// The descriptor is that of the rank's mapping, and the fork stands in for the live rank.
    static constexpr std::uint32_t kAsLive = 1U << 28;
    /// From the live rank. The rest is no descriptor, but the first of some hot blocks to copy.
    static constexpr std::uint32_t kCopiesBlocks = 1U << 27;
    enum class State : std::uint32_t { Free, Claimed, Ready };
    std::atomic<State> state; // L claims and fills a slot, A frees it
    std::atomic<std::int32_t> pid;
    std::atomic<std::uint32_t> request; // A: futex word, descriptor of a PastControl to start. L resets it
    /// L: lineageOf() the latest checkpoint of the live rank from which it descends, or of itself.
    /// 0 after one at a stop.
    std::uint32_t lineage;
    CheckpointInfo info;
};
static_assert(offsetof(CheckpointSlot, info) == 16, "stored images have this layout");
static_assert(sizeof(CheckpointSlot::request) == 4, "a futex word has 32 bits");
static_assert(std::atomic<CheckpointSlot::State>::is_always_lock_free, "several processes share a slot");

/// Tells the periodic checkpoints of the live rank apart. 0 for one at a stop.
[[nodiscard]] constexpr std::uint32_t lineageOf(const CheckpointInfo& info) {
    return info.kind == CheckpointKind::AtStop
               ? 0
               : std::uint32_t(info.position.calls * 4 + std::uint32_t(info.kind) + 1);
}

/// Precedes the bytes of a regenerated message.
struct SentMessage {
    std::uint64_t hash;
    std::uint64_t bytes;
};

/// The first sign that a replay may differ from the live run.
struct Difference {
    std::uint64_t event = 0;
    char cause[200] = {}; ///< completes "rank N ..."
};

/// The checkpoints that a background replay takes.
enum class ShadowKind : std::uint32_t {
    None,
    Approaches, ///< ever closer together on the way to its last event; without one, just before it holds
    // These take one, before the call that may reach their last event, and end there.
    EndsInCheckpoint,
    FillsGap,
};
/// The end of an open poll, a begin and an end.
inline constexpr std::uint64_t kMostEventsOfCall = 3;

/// State of one replay.
struct ReplayControl {
    LogPosition end;                           // A
    std::uint64_t holdAtCall;                  // A: holds in this call; 0: none
    std::uint64_t holdEvent;                   // A: at this event of that call
    std::uint64_t lastEvent;                   // A: a background replay exits at this event; 0: none
    ShadowKind laysCheckpoints;                // A
    std::uint32_t ignoresSends;                // A: 1: a rank that runs alone may send other data
    std::int32_t sendsDescriptor;              // A: file to append each SentMessage to; 0: none
    std::uint32_t awaitsContents;              // A: 1: a missing message is being regenerated
    std::uint32_t follows;                     // A: 1: it follows the live rank, and takes its checkpoints
    std::atomic<std::uint32_t> awaitsLog;      // L: futex word; A moves `end` and resets it
    std::atomic<std::uint32_t> interactive;    // A: futex word, 1 once the user runs the process
    std::atomic<std::uint64_t> calls;          // L: completed
    std::atomic<std::uint32_t> inCall;         // L
    std::atomic<std::uint64_t> awaited;        // L: content position + 1 of the message that it waits for
    std::atomic<PastEnd> ended;                // L
    char reason[512];                          // L, before `ended`
    std::atomic<std::uint32_t> differs;        // L: a Doubt
    Difference difference;                     // L, before `differs`
    std::atomic<std::uint32_t> nearAssignment; // L: 1: one that it lacks was made before its next call ends
    std::uint64_t shownThread; // seeker: pointer of the worker at whose stop a checkpoint is taken
    OutputCursor output[LiveOutput::kStreams]; // L
    ProbeControl probe;
    VerifyControl verify;
    ImageControl image;
    CheckpointSlot ownSlot; // for a checkpoint that only the seeker knows
};

/// The other threads of a new probe wait here until the seeker follows one of them.
struct ThreadGate {
    std::uint32_t isUsed;              // seeker
    std::atomic<std::uint32_t> isOpen; // seeker: futex word
};

/// A past process has its own header for run control, and records no events.
struct PastControl {
    MappingHeader header;
    alignas(kHeaderBytes) ReplayControl replay;
    RestControl rest;
    TrustControl trust;
    ThreadGate threadGate;
    JointControl joint;
};

/// See resources/docs/internals/copies.md.
struct CopyControl {
    std::atomic<std::uint32_t> allowsCompanions; // A
    std::atomic<std::uint32_t> allowsInterim;    // A
    std::atomic<std::int32_t> superseded;        // L: pid of an interim checkpoint. A resets it
};

struct DataControl {
    static constexpr std::size_t kSlots = 128;
    static constexpr std::size_t kMpiThreads = 32;

    std::uint32_t version;     // A: kDataLogVersion
    std::int32_t agent;        // A: pid. SIGCHLD wakes it
    std::uint32_t alone;       // A: 1: the streams hold a stored log, and the rank replays it
    std::uint32_t fromImages;  // A: 1: it does so from restored checkpoints, not from the program's start
    TimeNs interval;           // A: shortest time between periodic checkpoints; 0: no checkpoints
    std::uint64_t everyEvents; // A: checkpoints come at this distance in events instead; 0: by time
    std::uint64_t jobKey;      // A: tells this job from others on the host
    std::atomic<std::uint64_t> memoryBytes;    // A: for all checkpoints, as the next one
    std::atomic<std::uint64_t> processes;      // A
    std::atomic<std::uint64_t> spareBytes;     // A: for the seeker's snapshots between queries
    std::atomic<std::uint64_t> searchBytes;    // A: for them during a query
    std::uint64_t logStep;                     // A: a checkpoint is due after so many bytes of log
    std::atomic<std::uint64_t> logCeiling;     // A: with a longer log, the live rank waits for its shadow
    std::atomic<std::uint64_t> stop;           // A: number of the stop that kCheckpointSignal is sent for
    std::atomic<std::uint64_t> holdAtCall;     // A: the live rank holds on entry to this call; 0: none
    std::atomic<std::uint32_t> restored;       // A: futex word, counts regenerated messages
    std::int32_t seeker;                       // A: pid
    std::int32_t verifier;                     // A: pid
    std::atomic<std::uint64_t> cancelledQuery; // A: the seeker gives up all queries up to this one
    std::atomic<std::uint32_t> holdsFailure;   // A: futex word, 1: a rank waits before it ends the job

    std::atomic<std::uint32_t> claimed;      // L
    std::atomic<std::uint64_t> calls;        // L: stored after the streams' lengths
    std::atomic<std::uint32_t> inCall;       // L
    std::atomic<DataLimit> limit;            // L or A: the log has ended
    std::atomic<std::int32_t> diskError;     // L or A: errno
    std::atomic<DataLimit> refusal;          // L: why the last checkpoint was not taken
    std::atomic<ForkHazard> forkHazard;      // L
    std::int32_t mpiThreads[kMpiThreads];    // L: threads started by MPI_Init; a past process lacks them
    ReplayControl replay;                    // of a rank that runs alone
    std::atomic<std::uint32_t> unrepeatable; // L: 1: a replay has differed from the live run
    AssignmentTable assignments;
    DigestControl digest;
    LiveOutput output;
    CheckpointSlot slots[kSlots];
    CheckpointSlot ends[kEndCheckpoints];
    StreamRing streams[kDataStreams];
    ThreadRing threads[kThreadSlots];
    std::atomic<TimeNs> lastCallTime; // L: execution time
    LargeChunks largeChunks;
    CopyControl copies;
    RecentControl recent;
    EndControl end;
    HistoryControl history;
    CheckpointSlot historySlot; // for the fork of a cut
    PauseControl pause;
    TimerTable timers;
    RoomControl room;
    ResidencyControl residency;

    /// False if the rank's replays run the program anew, without MPI's state and in another environment.
    [[nodiscard]] bool descendsFromLive() const { return alone == 0 || fromImages != 0; }
};

} // namespace stopline::trace
