// The steps of a rank's threads, since version 3 of the data log.
//
// Each thread has a slot, and each slot a stream of 64-bit words. The newest words lie in a ring in shared
// memory. The older ones are in the call stream, as input records with the keys below.
#pragma once

#include "tracelib/format/logs/input_record.h"

#include <atomic>

namespace stopline::trace {

inline constexpr std::size_t kThreadSlots = 256;

/// A bit of MappingHeader::alsoNoted: the threads of OpenMP teams run one at a time.
inline constexpr std::uint32_t kSerialThreads = 16;
/// This bit of the same word says that the library schedules OpenMP tasks in place of the runtime.
inline constexpr std::uint32_t kScheduleTasks = 128;

/// This is CallRecord::arguments for these records.
inline constexpr std::uint32_t kThreadInput = 1;
/// From the next call on, the thread in slot `result` makes the calls. At first that is slot 0.
inline constexpr std::uint64_t kCallerKey = 1;
/// The slot is added to this key. The record's data are the words of that slot's stream from number `result`
/// on.
inline constexpr std::uint64_t kStepsKey = 0x100;

[[nodiscard]] inline const InputRecord* asThreadInput(const CallRecord& record) {
    return record.arguments == kThreadInput ? asInput(record) : nullptr;
}

struct ThreadStep {
    enum class Kind : std::uint8_t {
        None,
        // A replay must repeat these at the same site.
        Turn,     ///< The thread was number `number` at the objects of `group`.
        TimedOut, ///< It is like Turn, for a wait that has taken its mutex back after its deadline.
        Failed,   ///< It did not get the object, and `number` is the error.
        /// It started the thread of slot `group`; that stream's length and the call stream's follow.
        Spawned,
        // Loops that wait without locks repeat these any number of times.
        Calls, ///< The rank had completed so many calls, whose number follows, before the next step.
        Slept,
        Value, ///< It is a value of the kind `group`. The value and `number` bytes follow.
        Input, ///< The position of its record in the call stream follows.
        // A replay must repeat these too.
        Began,   ///< At this turn the thread began an OpenMP task. Its name and a stack address follow.
        Arrived, ///< The thread arrived at a barrier in which it may begin tasks.
        // A replay follows these as long as it can, and then goes on with the others.
        /// An instruction was number `number` among the rank's atomic ones; an AtomicDetails follows.
        Atomic,
    };
    Kind kind = Kind::None;
    std::uint8_t group = 0;
    std::uint16_t site = 0; ///< This is the caller's offset in its page.
    std::uint32_t number = 0;

    [[nodiscard]] constexpr bool isLoose() const { return kind >= Kind::Calls && kind <= Kind::Input; }
    /// Returns true if `number` is one of the turns of `group`.
    [[nodiscard]] constexpr bool isTurn() const {
        return kind == Kind::Turn || kind == Kind::TimedOut || kind == Kind::Began;
    }
    /// Returns the number of words that follow the step.
    [[nodiscard]] constexpr std::uint64_t operands() const {
        switch (kind) {
        case Kind::Value:
            return 1 + paddedTo8(number) / 8;
        case Kind::Spawned:
        case Kind::Began:
            return 2;
        case Kind::Calls:
        case Kind::Input:
        case Kind::Atomic:
            return 1;
        default:
            return 0;
        }
    }
};
static_assert(sizeof(ThreadStep) == sizeof(std::uint64_t));

struct AtomicDetails {
    enum class End : std::uint8_t {
        None,
        OfSite, ///< This instruction is no longer logged.
        OfAll,  ///< No instruction is logged any longer. The step itself stands for no instruction.
    };
    std::uint32_t operands = 0; ///< This is a hash of the operands.
    /// This counts the thread's failed attempts since its previous step, and saturates.
    std::uint16_t failures = 0;
    End end = End::None;
    /// This is the bit width of the most cycles so far between two atomic steps of one thread.
    std::uint8_t gapBits = 0;
};
static_assert(sizeof(AtomicDetails) == sizeof(std::uint64_t), "it is one word of a thread's stream");

/// The newest words of one thread's stream. Only the live thread writes them. Word n of the stream is at n %
/// kWords.
struct ThreadRing {
    static constexpr std::uint64_t kWords = 1022;

    std::atomic<std::uint64_t> length;
    std::atomic<std::uint32_t> turns; ///< This counts the steps that are turns.
    std::atomic<std::uint32_t> atomics;
    std::atomic<std::uint64_t> words[kWords];
};

} // namespace stopline::trace
