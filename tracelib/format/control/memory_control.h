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
    ChunkHeader, ///< of a block that is older than the replay
};
[[nodiscard]] constexpr std::uint64_t shadowOf(std::uint64_t address) {
    return machine::kShadowBegin + address / kGranule;
}

/// Lies directly before each block of the replay.
struct HeapHeader {
    std::uint64_t nextFreed; ///< in the quarantine
    std::uint64_t bytes;
    std::uint32_t before;     ///< the size of the red zone that this header ends
    std::uint32_t allocation; ///< indices of sites
    std::uint32_t release;    ///< 0: the block is in use
    std::uint32_t seal;

    /// An overrun can reach a header.
    [[nodiscard]] constexpr std::uint32_t expectedSeal() const {
        const std::uint64_t sum =
            bytes + (std::uint64_t{before} << 40) + (std::uint64_t{allocation} << 20) + release;
        return static_cast<std::uint32_t>((sum + 1) * 0x9e37'79b9'7f4a'7c15 >> 32);
    }
};

/// A call stack that has allocated or released blocks.
struct HeapSite {
    static constexpr std::size_t kDepth = 20;
    std::uint64_t key;   ///< equal in all replays from one checkpoint
    std::uint64_t bytes; ///< in use, as the next one
    std::uint64_t blocks;
    std::uint64_t largest; ///< of its blocks that the allocator has left unset
    std::uint64_t selected;
    std::uint64_t stack[kDepth]; ///< return addresses; 0 ends it early
};

/// Why a thread has trapped with ProbeTrap::Memory.
enum class MemoryEvent : std::uint32_t {
    None,
    DoubleFree,
    DamagedHeader,
    OtherMessage, ///< than the expected one, as the next two
    OtherOutput,
    OtherFile,
    EnoughSeen,
};

/// In each thread's storage.
struct MemoryThread {
    std::uint64_t spills[4];   // translated code
    std::uint64_t target;      // translated code: of an indirect branch
    std::uint64_t visits;      // translated code: of the counted instruction
    std::uint64_t block;       // L: the subject of `event`
    std::uint64_t foreignFree; // L: the pointer that the next allocator is releasing
    MemoryEvent event;         // L, and S resets it
};

/// A function whose arguments are checked at its entry. Arguments count from 1, and 0 is none.
struct CheckedFunction {
    static constexpr std::uint8_t kString = 0xff; ///< as `size`
    static constexpr std::uint8_t kOneByte = 0xfe;
    std::uint64_t address;
    std::uint8_t reads[2];
    std::uint8_t writes;
    std::uint8_t size;
};

/// The runs of kUnsetWord in a message.
struct UnsetRuns {
    static constexpr std::size_t kMost = 32;
    std::uint64_t event; ///< the end of the call
    std::uint64_t hash;  ///< as in the data log; 0: any data of that call
    std::uint64_t bytes;
    std::uint64_t key;      ///< of a sent one: its call and arguments
    std::uint32_t count;    ///< L: how often that call has sent such data, or how many messages have matched
    std::uint32_t selected; ///< of a received one: 1: the runs get kUnsetByte; 0: they get 0
    std::uint64_t used;
    std::uint64_t bounds[2 * kMost];
};

struct MemoryOrder {
    std::uint64_t quarantineBytes;
    std::uint64_t receivedCount; ///< of MemoryArea::received
    std::uint32_t hasOldBlocks;  ///< 1: the shadow has marks of Shadow::ChunkHeader
    std::uint32_t selectionSize; ///< the sites in MemoryArea::selection get kUnsetByte
    std::uint64_t from;          ///< the offsets in their blocks that get it; all others get 0
    std::uint64_t to;
    std::uint32_t coarse;   ///< 1: digests ignore small differences of numbers
    std::uint32_t compares; ///< 1: MemoryArea::digests holds the expected ones; 0: they are stored there
    std::uint64_t expected; ///< their number
    std::uint64_t enough;   ///< the replay traps before it makes more observations
};

struct MemoryControl {
    std::uint32_t wanted; // S: at ProbeTrap::Ready
    // L, before the first ProbeTrap::Memory
    std::int32_t error;        ///< errno
    std::int64_t threadOffset; ///< of the MemoryThread, from the thread pointer
    std::int64_t slotOffset;   ///< of the thread's 16-bit number in the thread log
    std::uint64_t checkRange[2];
    std::uint64_t exemptCalls[2]; ///< the addresses after the system calls that filters know
    std::uint64_t loadLibrary;
    std::uint64_t unloadLibrary;
    CheckedFunction functions[16];
    MemoryOrder order;          // S: at that trap
    std::uint64_t sites;        // L
    std::uint64_t observations; // L
    std::uint64_t sentCount;    // L: of MemoryArea::sent
    std::uint64_t lastCall;     // L: a hash of the latest MPI call and its arguments
    std::uint64_t lastSelected; // L: the latest block that has got kUnsetByte
};

/// Lies at machine::kMemoryAreaBegin. Only the pages in use take memory.
struct MemoryArea {
    static constexpr std::size_t kMostSites = std::size_t{1} << 18;
    static constexpr std::size_t kMostDigests = std::size_t{1} << 25;
    static constexpr std::size_t kMostMessages = 512;
    static constexpr std::size_t kFrameBytes = std::size_t{1} << 20;

    HeapSite sites[kMostSites]; ///< the first one stands for all that do not fit
    std::uint32_t siteIndex[2 * kMostSites];
    std::uint64_t selection[kMostSites]; ///< keys, ascending
    std::uint32_t digests[kMostDigests]; ///< 0 matches any
    UnsetRuns sent[kMostMessages];
    UnsetRuns received[kMostMessages]; ///< ascending by event
    /// A new stack frame is a copy of the end of one of these. The first byte fills variable-length arrays.
    std::byte plainFrame[kFrameBytes];
    std::byte selectedFrame[kFrameBytes];
};

} // namespace stopline::trace
