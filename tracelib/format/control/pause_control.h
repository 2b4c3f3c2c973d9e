// Shared memory that keeps a pause or a fork from harming the job, between the library (L), the agent (A) and
// the writer of an image (W). See resources/docs/internals/pauses.md. All times are of CLOCK_MONOTONIC.
#pragma once

#include "tracelib/format/control/checkpoint_info.h"

#include <atomic>

namespace stopline::trace {

enum class TimerKind : std::uint8_t { None, Alarm, Posix, Descriptor, ThreadWait };

/// A timer of the program, or the timed waits of one thread. The library writes all fields.
struct ProgramTimer {
    static constexpr int kIdBits = 56;

    std::atomic<std::uint64_t> key; ///< see keyOf(); 0 if the slot is free
    std::atomic<TimeNs> armedNs;
    /// This is the time until its first expiry, or 0 if it does not limit a pause.
    std::atomic<TimeNs> lengthNs;
    std::atomic<TimeNs> intervalNs; ///< It is 0 if it expires once.
    std::atomic<TimeNs> endedNs;    ///< It is 0 while it is armed.
    /// This is how long the program has recently taken to cancel or restart it.
    std::atomic<TimeNs> neededNs;
    std::atomic<std::int32_t> signal;
    /// 1 means that it counts processor time, or belongs to MPI or a profiler.
    std::atomic<std::uint32_t> isExempt;

    /// `id` is the thread's id, the descriptor or the timer_t.
    [[nodiscard]] static constexpr std::uint64_t keyOf(TimerKind kind, std::uint64_t id) {
        return std::uint64_t(kind) << kIdBits | id % (std::uint64_t{1} << kIdBits);
    }
    [[nodiscard]] TimerKind kind() const { return TimerKind(key.load() >> kIdBits); }
    [[nodiscard]] std::uint64_t id() const { return key.load() % (std::uint64_t{1} << kIdBits); }
};

struct TimerTable {
    static constexpr std::uint32_t kSlots = 1024;
    /// A timer that has ended is expected to be armed again for this time, or for its length if that is more.
    static constexpr TimeNs kRememberedNs = 1'000'000'000;

    std::uint32_t isOn;              // A
    std::atomic<std::uint32_t> used; // L
    ProgramTimer slots[kSlots];
};

/// Pages of a shared or file mapping. The fork of a cut has no copy of them, so they are read from the rank.
struct LentRange {
    std::uint64_t begin;
    std::uint64_t end;
    std::uint64_t mapping; ///< This is the address at which their mapping begins.
};

struct ChangedRange {
    std::uint64_t begin;
    std::uint64_t end;
};

/// Why the rank has stopped waiting for its image.
enum class PauseEnd : std::uint32_t { None, Released, LongestPause, Signal, Timer, Growth, EndOfLog };

struct PauseControl {
    static constexpr std::uint32_t kChangedRanges = 256;

    std::atomic<TimeNs> limitNs;              // A: The program's timers need the rank to go on by then.
    std::atomic<std::uint32_t> urgentSignals; // L: Counts those that end a pause.
    std::atomic<PauseEnd> end;                // L: Why the pause of HistoryControl::takenCut has ended.
    std::atomic<std::int32_t> imagePid;       // L: The checkpoint's fork, whose memory is read.
    std::atomic<std::uint32_t> writtenCut;    // A: Stored before the rank is released.
    std::uint64_t lentAddress;                // L: The address of the LentRange entries in the rank's memory.
    std::uint64_t lentCount;                  // L
    std::uint32_t changedCount;               // W
    ChangedRange changed[kChangedRanges];     // W: Lent pages that no longer have the contents of the image.
};

/// The live rank asks before a fork that needs room at once.
struct RoomControl {
    /// A: 1 means that every fork needs room, because of vm.overcommit_memory=2.
    std::uint32_t commitIsLimited;
    std::uint32_t forks;                 // L
    std::uint64_t copiedBytes;           // L: The size of the shared memory that the rank will copy.
    std::uint64_t reservedBytes;         // L: The address space that the copies need.
    std::atomic<std::uint32_t> asked;    // L: Counts the questions, and is stored after their fields.
    std::atomic<std::uint32_t> answered; // A: A futex word, stored after `refusal`.
    DataLimit refusal;                   // A
};

/// The agent makes a stopped process call mincore, to learn which pages of a mapping exist.
struct ResidencyControl {
    static constexpr std::size_t kPages = std::size_t{1} << 16;

    std::uint64_t systemCallEnd; // L: The address after a system call instruction; 0 in an older library.
    std::uint8_t pages[kPages];
};

} // namespace stopline::trace
