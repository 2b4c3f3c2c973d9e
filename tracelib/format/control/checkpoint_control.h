// Shared memory between the agent (A) and the library (L) for the data log, checkpoints and past processes.
// Descriptors are the agent's; the library opens them through /proc. The letter in a field's comment names
// the side that writes the field.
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

/// The mapping's header page has the descriptor of the DataControl file at this offset. It is an int32, and
/// is 0 without a data log.
inline constexpr std::size_t kDataDescriptorOffset = kHeaderBytes - 8;
static_assert(sizeof(MappingHeader) <= kDataDescriptorOffset);

/// Asks the threads of a rank to take part in a checkpoint. valgrind reserves 64.
inline constexpr int kCheckpointSignal = 62;

/// Why the live rank must not fork.
enum class ForkHazard : std::uint32_t { None, PinnedMemory, ExcludedMemory, Requested };

/// This is CheckpointInfo::replayed for a checkpoint that a shadow has taken in place of such a rank.
inline constexpr std::uint32_t kStandsInForLive = 2;
/// This is CheckpointInfo::replayed for a checkpoint that divides a long gap in the history.
inline constexpr std::uint32_t kFillsGap = 3;
/// Returns false for the checkpoints that only shorten the way to a place.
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
    std::uint64_t ringBytes;           // A: See log_file.h.
    std::atomic<std::uint64_t> length; // L: The length of the stream up to the last completed call.
    Chunk chunks[kChunks];
    WriteRoute route; // L or A
    alignas(kDirectAlignment) std::byte data[kChunks][kChunkBytes + kDirectAlignment];
};

/// Further chunks for busy streams; see log_chunks.h.
struct LargeChunks {
    static constexpr std::size_t kBytes = std::size_t{2} << 20;
    static constexpr std::size_t kFewest = 6;
    static constexpr std::size_t kCount = 32;

    std::int32_t descriptor; // A: The descriptor of their LargeChunkData.
    std::uint32_t count;     // A: The number of chunks that the rank may use, which can be 0.
    StreamRing::Chunk chunks[kCount];
};

/// The place through which one checkpoint is described and asked to fork.
struct CheckpointSlot {
    /// This bit of `request` says that the descriptor is the seeker's.
    static constexpr std::uint32_t kFromSeeker = 1U << 30;
    static constexpr std::uint32_t kFromVerifier = 1U << 29;
    /// The descriptor is that of the rank's mapping, and the fork stands in for the live rank.
    static constexpr std::uint32_t kAsLive = 1U << 28;
    /// The request comes from the live rank. Its other bits are not a descriptor, but the index of the first
    /// of some hot blocks to copy.
    static constexpr std::uint32_t kCopiesBlocks = 1U << 27;
    enum class State : std::uint32_t { Free, Claimed, Ready };
    std::atomic<State> state; // L claims and fills a slot, and A frees it.
    std::atomic<std::int32_t> pid;
    /// A: A futex word with the descriptor of a PastControl to start. L resets it.
    std::atomic<std::uint32_t> request;
    /// L: The lineageOf() the latest checkpoint of the live rank from which this one descends, or of itself.
    /// It is 0 after a checkpoint at a stop.
    std::uint32_t lineage;
    CheckpointInfo info;
};
static_assert(offsetof(CheckpointSlot, info) == 16, "stored images have this layout");
static_assert(sizeof(CheckpointSlot::request) == 4, "a futex word has 32 bits");
static_assert(std::atomic<CheckpointSlot::State>::is_always_lock_free, "several processes share a slot");

/// Tells the periodic checkpoints of the live rank apart. Returns 0 for one at a stop.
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
    char cause[200] = {}; ///< It completes "rank N ...".
};

/// The checkpoints that a background replay takes.
enum class ShadowKind : std::uint32_t {
    None,
    /// They come ever closer together on the way to its last event. Without one, it takes one just before it
    /// holds.
    Approaches,
    // These take one, before the call that may reach their last event, and end there.
    EndsInCheckpoint,
    FillsGap,
};
/// A call makes at most the end of an open poll, its own begin and its own end.
inline constexpr std::uint64_t kMostEventsOfCall = 3;

/// State of one replay.
struct ReplayControl {
    LogPosition end;              // A
    std::uint64_t holdAtCall;     // A: The replay holds in this call. Zero means none.
    std::uint64_t holdEvent;      // A: It holds at this event of that call.
    std::uint64_t lastEvent;      // A: A background replay exits at this event, unless it is 0.
    ShadowKind laysCheckpoints;   // A
    std::uint32_t ignoresSends;   // A: 1 if a rank that runs alone may send other data.
    std::int32_t sendsDescriptor; // A: The file to which each SentMessage is appended, or 0.
    std::uint32_t awaitsContents; // A: 1 if a missing message is being regenerated.
    std::uint32_t follows;        // A: 1 means that it follows the live rank, and takes its checkpoints.
    std::atomic<std::uint32_t> awaitsLog;   // L: A futex word; A moves `end` and resets it.
    std::atomic<std::uint32_t> interactive; // A: A futex word, 1 once the user runs the process.
    std::atomic<std::uint64_t> calls;       // L: The number of completed calls.
    std::atomic<std::uint32_t> inCall;      // L
    std::atomic<std::uint64_t> awaited; // L: The content position of the message that it waits for, plus 1.
    std::atomic<PastEnd> ended;         // L
    char reason[512];                   // L: It is written before `ended`.
    std::atomic<std::uint32_t> differs; // L: A Doubt.
    Difference difference;              // L: It is written before `differs`.
    /// L: 1 if an assignment that the replay lacks was made before its next call ends.
    std::atomic<std::uint32_t> nearAssignment;
    /// Seeker: The thread pointer of the worker at whose stop a checkpoint is taken.
    std::uint64_t shownThread;
    OutputCursor output[LiveOutput::kStreams]; // L
    ProbeControl probe;
    VerifyControl verify;
    ImageControl image;
    CheckpointSlot ownSlot; // This slot takes a checkpoint that only the seeker knows.
};

/// The other threads of a new probe wait here until the seeker follows one of them.
struct ThreadGate {
    std::uint32_t isUsed;              // The seeker sets it.
    std::atomic<std::uint32_t> isOpen; // The seeker sets this futex word.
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

/// Controls companions and interim checkpoints. See resources/docs/internals/copies.md.
struct CopyControl {
    std::atomic<std::uint32_t> allowsCompanions; // A
    std::atomic<std::uint32_t> allowsInterim;    // A
    std::atomic<std::int32_t> superseded;        // L: Pid of an interim checkpoint. A resets it.
};

/// The block that a rank shares with its agent for the data log and the checkpoints. The agent creates it,
/// and the rank and its forks map it.
struct DataControl {
    static constexpr std::size_t kSlots = 128;
    static constexpr std::size_t kMpiThreads = 32;

    std::uint32_t version; // A: kDataLogVersion.
    std::int32_t agent;    // A: Pid. SIGCHLD wakes it.
    std::uint32_t alone;   // A: 1 means that the streams hold a stored log, and the rank replays it.
    /// A: 1 means that it does so from restored checkpoints, not from the program's start.
    std::uint32_t fromImages;
    TimeNs interval; // A: The shortest time between periodic checkpoints. Zero turns checkpoints off.
    std::uint64_t everyEvents; // A: Unless this is 0, checkpoints come at this distance in events instead.
    std::uint64_t jobKey;      // A: Tells this job from others on the host.
    std::atomic<std::uint64_t> memoryBytes; // A: The budget of memory for all checkpoints together.
    std::atomic<std::uint64_t> processes;   // A: Their budget of processes.
    std::atomic<std::uint64_t> spareBytes;  // A: The memory for the seeker's snapshots between queries.
    std::atomic<std::uint64_t> searchBytes; // A: The memory for those snapshots during a query.
    std::uint64_t logStep;                  // A: A checkpoint is due after so many bytes of log.
    std::atomic<std::uint64_t> logCeiling;  // A: With a longer log, the live rank waits for its shadow.
    std::atomic<std::uint64_t> stop;        // A: Number of the stop that kCheckpointSignal is sent for.
    std::atomic<std::uint64_t> holdAtCall;  // A: The live rank holds on entry to this call, unless it is 0.
    std::atomic<std::uint32_t> restored;    // A: A futex word that counts the regenerated messages.
    std::int32_t seeker;                    // A: Its pid.
    std::int32_t verifier;                  // A: Its pid.
    std::atomic<std::uint64_t> cancelledQuery; // A: The seeker gives up all queries up to this one.
    /// A: A futex word. While it is 1, a rank waits before it ends the job.
    std::atomic<std::uint32_t> holdsFailure;

    std::atomic<std::uint32_t> claimed;      // L
    std::atomic<std::uint64_t> calls;        // L: Stored after the streams' lengths.
    std::atomic<std::uint32_t> inCall;       // L
    std::atomic<DataLimit> limit;            // L or A: The log has ended.
    std::atomic<std::int32_t> diskError;     // L or A: An errno.
    std::atomic<DataLimit> refusal;          // L: Why the last checkpoint was not taken.
    std::atomic<ForkHazard> forkHazard;      // L
    std::int32_t mpiThreads[kMpiThreads];    // L: Threads started by MPI_Init; a past process lacks them.
    ReplayControl replay;                    // This controls a rank that runs alone.
    std::atomic<std::uint32_t> unrepeatable; // L: 1 means that a replay has differed from the live run.
    AssignmentTable assignments;
    DigestControl digest;
    LiveOutput output;
    CheckpointSlot slots[kSlots];
    CheckpointSlot ends[kEndCheckpoints];
    StreamRing streams[kDataStreams];
    ThreadRing threads[kThreadSlots];
    std::atomic<TimeNs> lastCallTime; // L: Execution time.
    LargeChunks largeChunks;
    CopyControl copies;
    RecentControl recent;
    EndControl end;
    HistoryControl history;
    CheckpointSlot historySlot; // This slot takes the fork of a cut.
    PauseControl pause;
    TimerTable timers;
    RoomControl room;
    ResidencyControl residency;

    /// Returns false if the rank's replays run the program anew, without MPI's state and in another
    /// environment.
    [[nodiscard]] bool descendsFromLive() const { return alone == 0 || fromImages != 0; }
};

} // namespace stopline::trace
