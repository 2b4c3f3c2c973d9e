// What the seeker (S) and the library (L) agree on in a replay of the memory search. All of it lies in the
// replay's private memory. See resources/docs/internals/memory.md.
#pragma once

#include "tracelib/machine/checked_code.h"

#include <atomic>
#include <cstddef>

namespace stopline::trace {

/// Fills unset memory. As a number of any type it is large and positive, and as a pointer it is invalid.
inline constexpr std::uint8_t kUnsetByte = 0x7b;
inline constexpr std::uint32_t kUnsetWord = kUnsetByte * 0x0101'0101U;

/// A byte of the shadow describes a granule. The values 1 to 7 count its accessible bytes.
inline constexpr std::uint64_t kGranule = 8;
enum class Shadow : std::uint8_t {
    Accessible = 0,
    BeforeBlock = 0xf1,
    AfterBlock,
    Freed,
    ChunkHeader, ///< This marks the header of a block that is older than the replay.
};
[[nodiscard]] constexpr std::uint64_t shadowOf(std::uint64_t address) {
    return machine::kShadowBegin + address / kGranule;
}

/// Lies directly before each block of the replay.
struct HeapHeader {
    std::uint64_t nextFreed; ///< This links the blocks in the quarantine.
    std::uint64_t bytes;
    std::uint32_t before;     ///< This is the size of the red zone that this header ends.
    std::uint32_t allocation; ///< `allocation` and `release` are indices of sites.
    std::uint32_t release;    ///< Zero means that the block is in use.
    std::uint32_t seal;

    /// Returns the checksum that reveals a damaged header. An overrun can reach a header.
    [[nodiscard]] constexpr std::uint32_t expectedSeal() const {
        const std::uint64_t sum =
            bytes + (std::uint64_t{before} << 40) + (std::uint64_t{allocation} << 20) + release;
        return static_cast<std::uint32_t>((sum + 1) * 0x9e37'79b9'7f4a'7c15 >> 32);
    }
};

/// A call stack that has allocated or released blocks.
struct HeapSite {
    static constexpr std::size_t kDepth = 20;
    std::uint64_t key;   ///< It is equal in all replays from one checkpoint.
    std::uint64_t bytes; ///< `bytes` and `blocks` count what is in use.
    std::uint64_t blocks;
    /// This is the size of the largest of its blocks that the allocator has left unset.
    std::uint64_t largest;
    std::uint64_t selected;
    std::uint64_t stack[kDepth]; ///< These are return addresses. A 0 ends the list early.
};

/// Why a thread has trapped with ProbeTrap::Memory.
enum class MemoryEvent : std::uint32_t {
    None,
    DoubleFree,
    DamagedHeader,
    OtherMessage, ///< This and the next two mean that the effect differs from the expected one.
    OtherOutput,
    OtherFile,
    EnoughSeen,
};

/// Each thread has one of these in its thread-local storage.
struct MemoryThread {
    std::uint64_t spills[4];   // The translated code saves values here.
    std::uint64_t target;      // The translated code stores the target of an indirect branch here.
    std::uint64_t visits;      // The translated code counts the visits of the counted instruction here.
    std::uint64_t block;       // L: The subject of `event`.
    std::uint64_t foreignFree; // L: The pointer that the next allocator is releasing.
    MemoryEvent event;         // L sets it, and S resets it.
};

/// A function whose arguments are checked at its entry. Arguments count from 1, and 0 is none.
struct CheckedFunction {
    static constexpr std::uint8_t kString = 0xff; ///< As `size`, this stands for a terminated string.
    static constexpr std::uint8_t kOneByte = 0xfe;
    std::uint64_t address;
    std::uint8_t reads[2];
    std::uint8_t writes;
    std::uint8_t size;
};

/// The runs of kUnsetWord in a message.
struct UnsetRuns {
    static constexpr std::size_t kMost = 32;
    std::uint64_t event; ///< This is the end of the call.
    std::uint64_t hash;  ///< This is the hash as in the data log. Zero matches any data of that call.
    std::uint64_t bytes;
    std::uint64_t key;   ///< For a sent message, this identifies its call and arguments.
    std::uint32_t count; ///< L: How often that call has sent such data, or how many messages have matched.
    /// For a received message, 1 fills the runs with kUnsetByte, and 0 fills them with zeros.
    std::uint32_t selected;
    std::uint64_t used;
    std::uint64_t bounds[2 * kMost];
};

/// The seeker's settings for one replay.
struct MemoryOrder {
    std::uint64_t quarantineBytes;
    std::uint64_t receivedCount; ///< This is the number of entries in MemoryArea::received.
    std::uint32_t hasOldBlocks;  ///< 1 means that the shadow has marks of Shadow::ChunkHeader.
    std::uint32_t selectionSize; ///< The sites in MemoryArea::selection get kUnsetByte.
    /// The offsets from `from` to `to` in their blocks get that byte, and all others get 0.
    std::uint64_t from;
    std::uint64_t to;
    std::uint32_t coarse; ///< It is 1 if digests ignore small differences of numbers.
    /// If 1, MemoryArea::digests holds the expected digests. If 0, the replay stores its own there.
    std::uint32_t compares;
    std::uint64_t expected; ///< This is the number of expected digests.
    std::uint64_t enough;   ///< The replay traps before it makes more observations.
};

struct MemoryControl {
    std::uint32_t wanted; // S: It is set at ProbeTrap::Ready.
    // L writes the next group of fields before the first ProbeTrap::Memory.
    std::int32_t error;        ///< This is an errno.
    std::int64_t threadOffset; ///< This is the offset of the MemoryThread from the thread pointer.
    std::int64_t slotOffset;   ///< This is the offset of the thread's 16-bit number in the thread log.
    std::uint64_t checkRange[2];
    std::uint64_t exemptCalls[2]; ///< These are the addresses after the system calls that filters know.
    std::uint64_t loadLibrary;
    std::uint64_t unloadLibrary;
    CheckedFunction functions[16];
    MemoryOrder order;          // S: It is written at that trap.
    std::uint64_t sites;        // L
    std::uint64_t observations; // L
    std::uint64_t sentCount;    // L: The number of entries in MemoryArea::sent.
    std::uint64_t lastCall;     // L: A hash of the latest MPI call and its arguments.
    std::uint64_t lastSelected; // L: The latest block that has got kUnsetByte.
};

/// Lies at machine::kMemoryAreaBegin. Only the pages in use take memory.
struct MemoryArea {
    static constexpr std::size_t kMostSites = std::size_t{1} << 18;
    static constexpr std::size_t kMostDigests = std::size_t{1} << 25;
    static constexpr std::size_t kMostMessages = 512;
    static constexpr std::size_t kFrameBytes = std::size_t{1} << 20;

    HeapSite sites[kMostSites]; ///< The first one stands for all that do not fit.
    std::uint32_t siteIndex[2 * kMostSites];
    std::uint64_t selection[kMostSites]; ///< These are the keys of the selected sites, in ascending order.
    std::uint32_t digests[kMostDigests]; ///< A digest of 0 matches any other.
    UnsetRuns sent[kMostMessages];
    UnsetRuns received[kMostMessages]; ///< They are sorted by event.
    /// A new stack frame is a copy of the end of one of these. The first byte fills variable-length arrays.
    std::byte plainFrame[kFrameBytes];
    std::byte selectedFrame[kFrameBytes];
};

} // namespace stopline::trace
