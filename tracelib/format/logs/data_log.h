// The data log: the effects of every MPI call on a rank's memory (Maruyama et al., section 3.2).
//
// The log lets one rank run again without its peers. After each call, the live rank appends what the call has
// stored and returned. It writes into shared chunks of memory, which the agent moves to files. A replay runs
// the program's own code again, but does not communicate: at each call it takes the next record, checks that
// the function and the arguments match, and applies the effects. Sent data is logged as a hash, which reveals
// a replay that has computed something else.
//
// A log has two byte streams. The call stream holds records: a CallRecord followed by its effects. The
// content stream holds the bytes that those effects deliver. Addresses are relative to the call's arguments,
// because the heap of a replay differs from the recorded one. A call that makes no event and repeats the
// effects of the last call with the same arguments has no record, so a polling loop costs no space.
#pragma once

#include "tracelib/format/data/type_signature.h"

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

namespace stopline::trace {

inline constexpr std::uint32_t kDataLogVersion = 3;

inline constexpr std::size_t kCallStream = 0;
inline constexpr std::size_t kContentStream = 1;
inline constexpr std::size_t kDataStreams = 2;

/// A position in a data log.
struct LogPosition {
    std::uint64_t calls = 0; ///< This counts the completed calls, including local calls and clock readings.
    std::uint64_t bytes[kDataStreams] = {};

    [[nodiscard]] std::uint64_t totalBytes() const { return bytes[kCallStream] + bytes[kContentStream]; }
};

struct CallRecord {
    std::uint32_t checksum;  ///< The checksum covers the rest of the record.
    std::uint32_t bytes;     ///< The size includes this header, and is a multiple of 8.
    std::uint64_t call;      ///< Calls are numbered from 1.
    std::uint64_t event;     ///< This is the rank's event number after the call.
    std::uint32_t function;  ///< This is the CRC-32 of the function's name, or a ValueKind.
    std::uint32_t arguments; ///< This is the hash of the call site and the integer arguments.
};

/// In place of a function, this value says that MPI calls the program back. The calls of the callback follow,
/// and then the record of the interrupted call. With one Result effect, the call's key, other threads have
/// made calls meanwhile.
inline constexpr std::uint32_t kCallbackRecord = 0x100;

enum class EffectKind : std::uint8_t {
    Result,       ///< The call returns `value`; without this effect it returns 0.
    ResultHandle, ///< The call returns the handle encoded in `value`.
    Store,        ///< `value` bytes follow, padded to 8.
    StoreHandle,  ///< It stores the handle encoded in `value`.
    Remember,     ///< Base number `value` becomes the pointer `base`.
    StorePointer, ///< It stores base number `value`.
    StoreInteger, ///< It stores a pointer to the integer `value` (a predefined attribute).
    PollFailed,   ///< The poll stays open.
    Callbacks,    ///< In version 1, MPI may have called attribute callbacks here, which a replay does not.
    Gap,          ///< The effects of this call are unknown.
    // A Payload follows each of these, and `value` is its size.
    Sent,     ///< The program sent these bytes.
    Received, ///< A point-to-point message arrived.
    Produced, ///< The payload is the result of a collective, a file read or an unpacking.
    /// MPI_Pack read this memory; there is no hash. If it is empty, it names the type of data sent in place.
    Packed,
    /// `value` bytes follow: the ranks of `offset` sources, then those of the destinations. `base` is 1 for a
    /// Cartesian topology, which lists no destinations.
    Neighbors,
    // One-sided communication; see window_log.h. A Payload follows each of the first three.
    WindowWritten, ///< A peer has written this part of a region.
    /// The payload is the contents of a part of a region. A replay stores only the bytes that differ.
    WindowChanged,
    /// The memory that the call accesses at member `base` - kRegionBases. The payload has no contents: its
    /// hash is the window, and its position the displacement.
    WindowTarget,
    /// Member `base` sent the next effect's data at its event `value`, from packed `offset` on.
    WindowWriter,
    RegionAdded, ///< A WindowRegion of `value` bytes follows; the program's own memory is at `base`.
    RegionRemoved,
    WindowPointer,  ///< It stores this address of a region where argument `value` points.
    WindowProperty, ///< It stores a pointer to the integer `value`.
    ScanSkipped,    ///< Changes to large windows are logged later.
    PollEnded,      ///< The changes before it may have ended a loop around the call whose key is `value`.
    HandlersRan,    ///< The program's signal handlers have run `value` times, last for signal `offset`.
    /// The start of a pending buffer, which MPI has changed in this call. A Payload follows. The request's
    /// completion can name the same contents.
    Arrived,
    /// The pending buffer `base`, or the part of that window region at `offset`, may have changed at any time
    /// since event `value`. See also kAbandonedBuffer.
    Unwatched,
    RacingChanges, ///< Nothing orders the window changes before it with the segment before the call.
    /// It is like ScanSkipped, for windows that have long been constant. `value` is 1 at a barrier.
    ScanDeferred,
    ScanResumed, ///< `value` is 1 if those windows have changed meanwhile.
    Written,     ///< `value` is the hash of `offset` writes of the kind `base`, since the last such call.
    PeerCount,   ///< The returned communicator has `value` peers.
    Count,       ///< not an effect
};

/// Bases below this number are the call's arguments. The others are pointers remembered by earlier calls.
inline constexpr std::uint32_t kArgumentBases = 16;
/// The base of an Unwatched effect whose call receives into the buffer of a request that was never completed.
inline constexpr std::uint32_t kAbandonedBuffer = 0;
/// This many completions after each checkpoint get an Unwatched effect.
inline constexpr std::uint64_t kMostUnwatched = 128;

struct Effect {
    EffectKind kind : 8;
    std::uint32_t base : 24;
    /// This many Run entries follow the Payload. Zero means that the memory is contiguous.
    std::uint32_t runs;
    std::int64_t offset;
    std::uint64_t value;
};

struct Payload {
    std::uint64_t hash; ///< This is the XXH3 of the packed bytes.
    /// This is the position in the content stream. See hasSignature() for Sent and Packed.
    std::uint64_t position;
    std::int64_t extent; ///< This is the distance between two elements of the datatype.
};

/// Part of one element of a derived datatype: `count` blocks, `stride` bytes apart.
struct Run {
    std::int64_t offset;
    std::int64_t bytes;
    std::int64_t count;
    std::int64_t stride;
};

static_assert(sizeof(CallRecord) == 32 && sizeof(Effect) == 24 && sizeof(Payload) == 24 && sizeof(Run) == 32,
              "stored logs have these sizes, which keep every part of a record aligned to 8");
static_assert(offsetof(CallRecord, checksum) == 0, "the checksum covers everything after it");
static_assert(int(EffectKind::Sent) == 10 && int(EffectKind::PeerCount) == 32,
              "stored logs have these numbers, so a new kind goes at the end");

[[nodiscard]] std::uint64_t contentHash(const void* bytes, std::size_t size);
/// Extends a running hash by the contentHash() of further bytes.
[[nodiscard]] std::uint64_t chainHash(std::uint64_t before, const void* bytes, std::size_t size);

/// Payload::position is the first word of a StoredSignature, whose further words follow the runs.
[[nodiscard]] constexpr bool hasSignature(EffectKind kind) {
    return kind == EffectKind::Sent || kind == EffectKind::Packed;
}
[[nodiscard]] constexpr bool hasPayload(EffectKind kind) {
    return (kind >= EffectKind::Sent && kind <= EffectKind::Packed) ||
           (kind >= EffectKind::WindowWritten && kind <= EffectKind::WindowTarget) ||
           kind == EffectKind::Arrived;
}
[[nodiscard]] constexpr bool changesWindow(EffectKind kind) {
    return kind == EffectKind::WindowWritten || kind == EffectKind::WindowChanged;
}

[[nodiscard]] constexpr bool hasBytes(EffectKind kind) {
    return kind == EffectKind::Store || kind == EffectKind::Neighbors || kind == EffectKind::RegionAdded;
}
[[nodiscard]] constexpr std::uint64_t paddedTo8(std::uint64_t bytes) {
    return (bytes + 7) / 8 * 8;
}
[[nodiscard]] inline const Payload& payloadOf(const Effect& effect) {
    return *reinterpret_cast<const Payload*>(&effect + 1);
}
[[nodiscard]] inline std::span<const Run> runsOf(const Effect& effect) {
    return {reinterpret_cast<const Run*>(&payloadOf(effect) + 1), effect.runs};
}
[[nodiscard]] inline std::span<const std::uint64_t> furtherSignatureOf(const Effect& effect) {
    return {reinterpret_cast<const std::uint64_t*>(runsOf(effect).data() + effect.runs),
            hasSignature(effect.kind) ? StoredSignature::furtherWords(payloadOf(effect).position) : 0};
}
[[nodiscard]] inline TypeSignature signatureOf(const Effect& effect) {
    return hasSignature(effect.kind)
               ? StoredSignature::decode(payloadOf(effect).position, furtherSignatureOf(effect))
               : TypeSignature();
}
/// Returns the size of an effect, with the data that follows it.
[[nodiscard]] inline std::uint64_t effectBytes(const Effect& effect) {
    if (hasPayload(effect.kind)) {
        return sizeof(Effect) + sizeof(Payload) + runsOf(effect).size_bytes() +
               furtherSignatureOf(effect).size_bytes();
    }
    return sizeof(Effect) + (hasBytes(effect.kind) ? paddedTo8(effect.value) : 0);
}
[[nodiscard]] inline std::span<const std::byte> effectsOf(const CallRecord& record) {
    return {reinterpret_cast<const std::byte*>(&record + 1), record.bytes - sizeof record};
}

[[nodiscard]] std::uint32_t recordChecksum(const CallRecord& record);
/// Returns the record at the start of `bytes`, which is aligned to 8. Returns null if it is truncated or
/// damaged.
[[nodiscard]] const CallRecord* validRecord(std::span<const std::byte> bytes);

/// Visits the effects of a valid record.
template <typename Visit>
void forEachEffect(std::span<const std::byte> effects, Visit visit) {
    while (!effects.empty()) {
        const auto& effect = *reinterpret_cast<const Effect*>(effects.data());
        effects = effects.subspan(effectBytes(effect));
        visit(effect);
    }
}

/// Calls `visit(offset, bytes)` for each contiguous block of an effect with a payload, in packing order.
template <typename Visit>
void forEachBlock(const Effect& effect, Visit visit) {
    std::uint64_t left = effect.value;
    if (effect.runs == 0) {
        visit(effect.offset, left);
        return;
    }
    for (std::int64_t element = effect.offset; left > 0; element += payloadOf(effect).extent) {
        for (const Run& run : runsOf(effect)) {
            const auto whole = static_cast<std::uint64_t>(run.bytes);
            for (std::int64_t i = 0; i < run.count && left > 0; ++i) {
                const std::uint64_t bytes = whole < left ? whole : left;
                visit(element + run.offset + i * run.stride, bytes);
                left -= bytes;
            }
        }
    }
}

} // namespace stopline::trace
