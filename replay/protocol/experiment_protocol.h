// Replays that test a hypothesis. See resources/docs/internals/explain.md.
#pragma once

#include "replay/protocol/seek_protocol.h"
#include "replay/protocol/wire.h"
#include <cmath>

namespace stopline::experiment {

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
    seek::SentElement sent = {}; ///< with an event, in place of the moment and the address
    auto fields() { return std::tie(moment, cell, sent); }

    /// The value at which an origin query starts.
    [[nodiscard]] static Witness of(const seek::OriginRequest& query) {
        return {query.mark, query.cell, query.sent};
    }
};

struct Request {
    static constexpr std::string_view kName = "experiment";
    enum class Kind : std::uint8_t {
        // The data of these four is a Trial.
        ToWitness,
        ToStore,    ///< that gives the witness's cell its bytes
        ToNextCall, ///< that communicates
        ToEnd,
        Spot, ///< of the witness's moment, which can be a stop

        /// Pairs of links: a branch before the witness, and the store to the change's cell that it has
        /// skipped.
        SkippedStores,
        /// A link for the next store that changes the cell, or that gives it about `value`. With `until`, the
        /// search ends at the first visit of that address from the change's `event` on.
        NextStore,
        /// A link just after the first store of a NaN or an infinity to the change's cell by the function at
        /// `until`.
        FirstBadStore,
        Loop,    ///< around the witness's call, or around `until` in the witness's segment
        Printed, ///< the operand that the statement at the witness prints as `value` to stream `until`
        Memory,  ///< the program's memory at the witness, as cells; the spot has the moment
        /// The first number that is formatted as the change's `value` before its `event`, as an operand at
        /// the
        /// spot; or no operand.
        Formatted,
        Written, ///< the same for the write that best fits a WrittenElement; the data is a WriteFit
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

/// The best one is the least.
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
                                 // Of ToEnd.
    bool differs = false;        ///< from the live run, as in the data of a message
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
    std::vector<std::string> changedNames = {}; ///< if they are few
    std::vector<LoopExit> exits = {};           ///< of the outermost running loop
    seek::Spot head = {};
    auto fields() { return std::tie(repeats, changedWords, changedNames, exits, head); }
};

/// Equal but for rounding, as floats or doubles.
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
