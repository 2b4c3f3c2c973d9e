// The search for memory errors or data races in one rank. Each partial answer to a Request carries one
// Problem, and the last answer a Summary. See resources/docs/internals/memory.md.
#pragma once

#include "replay/protocol/seek_protocol.h"

namespace stopline::memory {

struct Summary;

using seek::Address;

/// Return addresses, innermost first. The first one of an access is its instruction's address plus 1.
using Stack = std::vector<Address>;

/// Unset bytes that a rank has only copied into a message. They matter if its receiver uses them.
struct Carried {
    std::uint64_t event = 0; ///< the end of the sending call; in a request, that of the receiving one
    std::uint64_t hash = 0;  ///< The message's hash in the live run. Zero matches any data of that call.
    std::uint64_t bytes = 0;
    std::vector<std::uint64_t> bounds = {}; ///< the begin and the end of each run of them
    auto fields() { return std::tie(event, hash, bytes, bounds); }
};

enum class Subject : std::uint8_t { Memory, Threads };

struct Request {
    static constexpr std::string_view kName = "memory";
    using Result = Summary;
    /// The rank has exited or crashed, or waits in a call. Otherwise it may be in an endless loop.
    bool endsByItself = true;
    /// Ascending by event. If there are any, only their uses are searched.
    std::vector<Carried> received = {};
    Subject subject = Subject::Memory;
    auto fields() { return std::tie(endsByItself, received, subject); }
};

/// Finds the spot just before a problem's access.
struct PlaceRequest {
    static constexpr std::string_view kName = "memory place";
    using Result = seek::Spot;
    std::string sighting;
    auto fields() { return std::tie(sighting); }
};

struct Block {
    std::uint64_t bytes = 0;
    std::string variable = {}; ///< An expression that points to the block. It is empty if none was found.
    /// If it is empty, the block is older than the searched history, and `bytes` is rounded up.
    Stack allocation = {};
    Stack release = {};
    auto fields() { return std::tie(bytes, variable, allocation, release); }
};

/// Where an unset value has had its first visible effect.
struct Effect {
    enum class Kind : std::uint8_t { Message, Output, File, Calls, Crash, Hang };
    Kind kind = Kind::Message;
    std::uint64_t event = 0; ///< The rank's last event before the effect.
    Stack stack = {};
    auto fields() { return std::tie(kind, event, stack); }
};

/// The blocks of one allocation stack that are in use at one time.
struct Sample {
    std::uint64_t event = 0;
    std::uint64_t bytes = 0;
    std::uint64_t blocks = 0;
    auto fields() { return std::tie(event, bytes, blocks); }
};

/// One of the two accesses of a data race.
struct RacingAccess {
    Stack stack = {};
    std::uint64_t event = 0;  ///< The rank's last event before the access, or zero if it is unknown.
    std::uint32_t thread = 0; ///< in the order of creation; the main thread is 0
    bool writes = false;
    bool isAtomic = false;
    std::string function = {}; ///< The library function that has made the access for the program.
    std::string sighting = {};
    auto fields() { return std::tie(stack, event, thread, writes, isAtomic, function, sighting); }
};

struct Race {
    enum class Pattern : std::uint8_t {
        Other,
        Temporary,   ///< each thread writes the variable, and then reads it
        Accumulator, ///< each thread updates it
        EqualStores, ///< This pattern and Flag may be harmless.
        Flag,
    };
    std::vector<RacingAccess> accesses = {}; ///< There are two, and the first is a write.
    Pattern pattern = Pattern::Other;
    bool inTask = false; ///< if one thread has made both accesses: in tasks, and not in sections or chunks
    Stack region = {};   ///< the entry of the parallel region's code, plus 1; empty outside a region
    std::vector<RacingAccess> further = {}; ///< in other lines, to the same memory
    std::string expression =
        {}; ///< the written element as the source has it, if its subscripts are not known
    /// These lines are set for a scalar that optimised code keeps in a register, and stores at another line.
    /// Otherwise they are zero.
    int assignmentLine = 0;
    int readLine = 0;
    /// From 1, it numbers the interim results of a search. Each replaces those before it.
    std::uint32_t draft = 0;
    auto fields() {
        return std::tie(accesses, pattern, inTask, region, further, expression, assignmentLine, readLine,
                        draft);
    }
};

struct Problem {
    enum class Kind : std::uint8_t {
        Overrun, ///< before or after `block`
        UseAfterFree,
        DoubleFree,
        InvalidFree, ///< of an address inside `block`, or outside the heap if that has no bytes
        UnsetHeap,
        UnsetStack,
        UnsetMessage, ///< `offset` lies in the message
        Growth,       ///< of the blocks of `block.allocation`
        DataRace,     ///< `race` has the accesses
        ArrayOverrun, ///< at `element`; `block.variable` has the declared shape
    };
    Kind kind = Kind::Overrun;
    /// The access, the call of free, or the first read of an unset value. It is empty if that was not found.
    Stack access = {};
    std::uint64_t event = 0; ///< The rank's last event before the access.
    bool inWorker = false;   ///< another thread than the main one has made it
    bool writes = false;
    std::uint64_t bytes = 0; ///< of the access
    std::int64_t offset = 0; ///< of the first wrong or unset byte, from the start of the block
    Block block = {};
    std::string element = {}; ///< The unset variable, member or element. It is empty if no name is known.
    std::string file = {};    ///< This and `line` locate the declaration of an array or a stack variable.
    int line = 0;
    std::string function = {}; ///< The function whose frame has that variable.
    Effect effect = {};
    std::vector<Sample> samples = {}; ///< of growth, evenly spread over the searched calls
    std::string sighting = {};        ///< It is empty if there is no place to go to.
    std::uint64_t received = 0;       ///< the index of that message in the request
    Race race = {};

    [[nodiscard]] bool damagesHeap() const {
        return (writes && kind != Kind::ArrayOverrun) || kind == Kind::InvalidFree;
    }
    auto fields() {
        return std::tie(kind, access, event, inWorker, writes, bytes, offset, block, element, file, line,
                        function, effect, samples, sighting, received, race);
    }
};

struct Summary {
    std::uint64_t firstEvent = 0; ///< It is zero if the search has started with the program.
    std::uint64_t lastEvent = 0;
    bool complete = false;         ///< it has reached the end of the rank's history
    std::vector<std::string> gaps; ///< what it has not covered, and why; they complete "rank N ..."
    std::vector<Carried> sent = {};
    auto fields() { return std::tie(firstEvent, lastEvent, complete, gaps, sent); }
};

} // namespace stopline::memory
