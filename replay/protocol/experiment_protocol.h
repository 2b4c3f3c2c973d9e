// Replays that test a hypothesis. See resources/docs/internals/explain.md.
#pragma once

#include "replay/protocol/seek_protocol.h"
#include "replay/protocol/wire.h"
#include <cmath>

namespace stopline::experiment {

struct Trial;

/// What is done to a disposable replay.
struct Change {
    enum class Kind : std::uint8_t {
        None,
        Branch,  ///< the jump at the moment goes the other way
        Memory,  ///< the cell, which can be a register, gets `value` at the moment
        Store,   ///< it gets `value` after the next store of its bytes; without a value, that store is undone
        Message, ///< the data that `event` delivers gets `value`; the cell's address is an offset in it
    };
    Kind kind = Kind::None;
    seek::Mark moment = {};
    seek::Cell cell = {};
    std::string value = {};
    std::uint64_t event = 0;
    auto fields() { return std::tie(kind, moment, cell, value, event); }
};

/// A later value of the same rank, which shows the effect of a change.
struct Witness {
    seek::Mark moment = {};
    seek::Cell cell = {};
    seek::SentElement sent = {}; ///< If it has an event, it takes the place of the moment and the address.
    auto fields() { return std::tie(moment, cell, sent); }

    /// The value at which an origin query starts.
    [[nodiscard]] static Witness of(const seek::OriginRequest& query) {
        return {query.mark, query.cell, query.sent};
    }
};

/// Replays the rank with and without a change.
struct Request {
    static constexpr std::string_view kName = "experiment";
    using Result = Trial;
    enum class Kind : std::uint8_t {
        ToWitness,
        ToStore,    ///< The replay ends at the store that gives the witness's cell its bytes.
        ToNextCall, ///< The replay ends at the next call that communicates.
        ToEnd,
    };
    Kind kind = Kind::ToEnd;
    Change change = {};
    Witness witness = {};
    seek::Address until = 0;
    auto fields() { return std::tie(kind, change, witness, until); }
};

/// A number in a binary file, with its neighbours.
struct WrittenElement {
    double value = 0;
    double before = 0;
    double after = 0;
    bool isSingle = false;
    std::uint64_t arrayLength = 0;
    auto fields() { return std::tie(value, before, after, isSingle, arrayLength); }
};

/// Tells how well a write fits an element. The least value is the best fit.
struct WriteFit {
    int otherNeighbours = 0;
    bool isIndirect = false;  ///< a library has made the call
    std::uint64_t offset = 0; ///< in the buffer, whose end may be unknown
    friend auto operator<=>(const WriteFit&, const WriteFit&) = default;
    auto fields() { return std::tie(otherNeighbours, isIndirect, offset); }
};

struct Outcome {
    enum class Ending : std::uint8_t { Lost, Arrived, Crash, EndOfLog };
    Ending ending = Ending::Lost;
    std::string value = {}; ///< of the witness
    std::string call = {};  ///< the MPI function at which it has ended, if any
    std::vector<std::uint64_t> arguments = {};
    seek::Spot spot = {};        ///< without a moment
    std::vector<int> stack = {}; ///< of ToNextCall: the lines of the program's frames
                                 // These are set for ToEnd.
    bool differs = false;        ///< The replay differs from the live run, as in the data of a message.
    std::uint64_t effects = 0;   ///< a hash of all that it has written, and of its memory at the end
    std::string output = {};     ///< the first megabytes of standard output
    std::uint64_t written = 0;   ///< `effects` without the memory
    auto fields() {
        return std::tie(ending, value, call, arguments, spot, stack, differs, effects, output, written);
    }
};

struct Trial {
    Outcome control; ///< without the change
    Outcome changed;
    auto fields() { return std::tie(control, changed); }
};

/// A jump by which the rank has not left a loop.
struct LoopExit {
    seek::Spot first;
    std::vector<seek::Mark> latest = {}; ///< up to two later visits, the earlier one first
    auto fields() { return std::tie(first, latest); }
};

struct Loop {
    bool repeats = false;           ///< the state has returned, and the rank has had no input but messages
    std::uint64_t changedWords = 0; ///< between the two most similar visits
    std::vector<std::string> changedNames = {}; ///< They are listed only if they are few.
    std::vector<LoopExit> exits = {};           ///< of the outermost running loop
    seek::Spot head = {};
    auto fields() { return std::tie(repeats, changedWords, changedNames, exits, head); }
};

struct SpotRequest {
    static constexpr std::string_view kName = "spot";
    using Result = seek::Spot;
    seek::Mark moment = {}; ///< It can be a stop.
    auto fields() { return std::tie(moment); }
};

/// Reads the program's memory at the witness.
struct MemoryRequest {
    static constexpr std::string_view kName = "program memory";
    using Result = std::vector<seek::Cell>;
    Witness witness = {};
    auto fields() { return std::tie(witness); }
};

/// Examines the loop around the witness's call, or around `until` in the witness's segment.
struct LoopRequest {
    static constexpr std::string_view kName = "loop";
    using Result = Loop;
    Witness witness = {};
    seek::Address until = 0;
    auto fields() { return std::tie(witness, until); }
};

/// A branch that has kept a rank from a store.
struct SkippedStore {
    seek::Spot branch = {};
    seek::Spot store = {};
    auto fields() { return std::tie(branch, store); }
};

/// Finds the branches between the change's moment and `until` that have skipped a store to its cell.
struct SkippedStoresRequest {
    static constexpr std::string_view kName = "skipped stores";
    using Result = std::vector<SkippedStore>;
    Change change = {};
    seek::Mark until = {};
    auto fields() { return std::tie(change, until); }
};

/// Finds the next store that changes the cell, or that gives it about the change's `value`.
struct NextStoreRequest {
    static constexpr std::string_view kName = "next store";
    using Result = std::optional<seek::Link>;
    Change change = {};
    seek::Address until = 0; ///< If it is set, its first visit from the change's `event` on ends the search.
    auto fields() { return std::tie(change, until); }
};

/// Finds the moment just after a function's first store of a NaN or an infinity to the change's cell.
struct BadStoreRequest {
    static constexpr std::string_view kName = "bad store";
    using Result = seek::Link;
    Change change = {};
    seek::Address function = 0;
    auto fields() { return std::tie(change, function); }
};

/// Finds the operand that a statement prints as this number.
struct PrintedRequest {
    static constexpr std::string_view kName = "printed";
    using Result = seek::Operand;
    seek::Mark statement = {};
    std::string number = {};
    int stream = 1;
    auto fields() { return std::tie(statement, number, stream); }
};

/// The place from which a number has gone into a file.
struct NumberWrite {
    seek::Operand argument = {};
    seek::Spot statement = {};
    // These two are set only for a binary file. They identify the same write in another run.
    std::uint64_t call = 0;
    WriteFit fit = {};
    auto fields() { return std::tie(argument, statement, call, fit); }
};

/// Finds the first number that is formatted as this text.
struct FormattedRequest {
    static constexpr std::string_view kName = "formatted";
    using Result = std::optional<NumberWrite>;
    std::string number = {};
    seek::Mark begin = {};      ///< The default is the start of the history.
    std::uint64_t endEvent = 0; ///< The search ends before the call with this event.
    auto fields() { return std::tie(number, begin, endEvent); }
};

/// Finds the write that fits the element best.
struct WrittenRequest {
    static constexpr std::string_view kName = "written element";
    using Result = std::optional<NumberWrite>;
    WrittenElement element = {};
    std::uint64_t endEvent = 0; ///< The search ends before the call with this event.
    std::uint64_t onlyCall = 0; ///< Unless it is zero, only this call and `onlyOffset` count.
    std::uint64_t onlyOffset = 0;
    auto fields() { return std::tie(element, endEvent, onlyCall, onlyOffset); }
};

/// Returns true if the bytes, as floats or doubles, are equal but for rounding.
[[nodiscard]] inline bool areClose(const std::string& one, const std::string& other) {
    const auto within = [&](auto tolerance) {
        decltype(tolerance) a = 0;
        decltype(tolerance) b = 0;
        one.copy(reinterpret_cast<char*>(&a), sizeof a);
        other.copy(reinterpret_cast<char*>(&b), sizeof b);
        return std::isnormal(a) && std::abs(a - b) <= tolerance * std::abs(a);
    };
    return one == other || (one.size() == sizeof(float) ? within(1e-6F) : within(1e-13));
}

} // namespace stopline::experiment
