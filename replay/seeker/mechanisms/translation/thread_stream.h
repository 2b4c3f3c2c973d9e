// With Checks::Threads, each thread of a probe logs its accesses and calls in a stream of its own.
// See resources/docs/internals/data-races.md.
#pragma once

#include "tracelib/machine/checked_code.h"

#include <cstddef>
#include <vector>

namespace stopline::translation {

/// Numbers the instrumented places. The first ones have fixed meanings.
using SiteId = std::uint32_t;
inline constexpr SiteId kNoSite = 0;
inline constexpr SiteId kBindingSite = 1;  ///< the code depends on the thread that runs it
inline constexpr SiteId kCallbackSite = 2; ///< a function is entered through the handle in `value`
inline constexpr SiteId kReturnSite = 3;   ///< of the latest callback or awaited call, with its result
inline constexpr SiteId kFirstSite = 4;
inline constexpr SiteId kMostSites = 1 << 22;

enum class RecordKind : std::uint32_t { Run, Event, Call };

/// Evenly spaced accesses of one instruction, between two events of its thread.
struct RunRecord {
    SiteId site;
    RecordKind kind;
    std::uint64_t first;
    std::uint64_t last;
    std::int64_t stride; ///< It is zero if there is only one address.
};

struct EventRecord {
    SiteId site;
    RecordKind kind;
    std::uint64_t ticket; ///< orders the events of all threads
    std::uint64_t value;  ///< an address, a result or a handle
    std::uint64_t steps;  ///< the thread's callbacks and counted calls so far
};

struct CallRecord : EventRecord {
    std::uint64_t stackPointer;
    std::uint64_t threadPointer;
    std::uint64_t words[10]; ///< the return address, and then the arguments
};

/// Only the pages in use take memory.
struct ThreadStream {
    static constexpr std::size_t kMostWatches = 256;
    static constexpr std::size_t kMostCalls = std::size_t{1} << 20;
    static constexpr std::size_t kRecordBytes = std::size_t{1} << 19;
    /// The thread raises an alarm before it accesses the address, while it has so many steps.
    struct Watch {
        std::uint64_t address;
        std::uint64_t steps;
    };
    /// A position has an offset in this structure in its low half. The high half counts the buffer's uses.
    struct Positions {
        std::uint64_t end;
        std::uint64_t settled; ///< the runs before it no longer grow
    };
    struct State {
        std::uint64_t awaited; ///< minus the stack pointer of the latest awaited call
        std::uint64_t inCall;  ///< It is 1 inside an opaque call.
        std::uint64_t callBytes;
        std::uint64_t steps;
        std::uint64_t operand;
        std::uint64_t operandBytes;
    };
    Positions positions;
    State state;
    Watch watches[kMostWatches];
    std::uint64_t calls[kMostCalls][2]; ///< earlier values of `awaited` and `inCall`
    std::uint64_t runs[kMostSites];     ///< the position of each site's latest run
    std::byte records[kRecordBytes];
};

/// These lie in the part of the shadow that would describe the shadow itself.
inline constexpr std::uint64_t kNextTicket = machine::kShadowBegin + machine::kShadowBegin / 8;
inline constexpr std::uint64_t kStreamBytes = std::uint64_t{64} << 20;
inline constexpr std::uint64_t kFirstStream = kNextTicket + kStreamBytes;
inline constexpr std::uint64_t kMostStreams = machine::kShadowBytes / 8 / kStreamBytes - 1;
static_assert(sizeof(ThreadStream) <= kStreamBytes);

/// How a function's entry is logged. Arguments count from 1, and 0 is none.
struct CallOptions {
    enum Flag : std::uint8_t {
        Awaited = 1, ///< its return is logged too
        Opaque = 2,  ///< the calls and events inside it are not logged, except in callbacks
        Always = 4,  ///< it is logged inside opaque calls too
        Counted = 8, ///< every replay makes this call
    };
    std::uint8_t flags = 0;
    std::uint8_t callback = 0; ///< this function pointer is replaced by a unique handle
    std::uint8_t list = 0; ///< unless this pointer is null, the thread waits until its stream has been read
};

/// An instruction, as the search for data races sees it.
struct InstructionFacts {
    enum class Block : std::uint8_t { None, Fill, Copy }; ///< to argument 1, from 2, with the count in 4
    std::uint64_t address = 0;
    std::uint64_t bytes = 0;        ///< of its access, or of an element of its block
    std::uint64_t fixedAddress = 0; ///< It is zero if registers choose the address.
    std::uint64_t jumpTarget = 0;   ///< of an unconditional direct jump
    Block block = Block::None;
    bool reads = false;
    bool writes = false;
    bool isLocked = false;
    bool ignoresResult = false; ///< This and `updatesFloat` describe a locked instruction.
    bool updatesFloat = false;
    bool startsUpdate = false; ///< it loads the first guess for a compare-and-exchange
    bool isTested = false;     ///< its integer is compared at once
    bool isInFrame = false;
    bool usesThreadStorage = false;
    bool isUndecoded = false;
};

/// The code that is added to an instruction.
struct Logging {
    struct Watch {
        std::uint32_t number = 0;
        /// This and `count` are numbers of arguments. Zero means the instruction's own operand.
        std::uint8_t pointer = 0;
        std::uint8_t count = 0;
    };
    SiteId call = kNoSite;
    CallOptions options = {};
    SiteId mark = kNoSite;    ///< a run with the address 0
    bool marksCaller = false; ///< with the return address instead
    SiteId access = kNoSite;
    bool skipsOwnStack = false; ///< it may be left out if it lies below the latest callback's return address
    SiteId before = kNoSite;    ///< events with the accessed address
    SiteId after = kNoSite;
    std::vector<Watch> watches = {};
    bool isSampled = false; ///< it raises an alarm before its access
};

} // namespace stopline::translation
