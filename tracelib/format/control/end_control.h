// What the library (L) tells its agent, so that the agent can save and restore the rank's final state.
// See resources/docs/internals/final-state.md.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::trace {

/// Lies on the stack of a thread while it handles a fatal signal. A handler can leave it behind by longjmp.
struct SignalFrame {
    std::uint64_t check = 0;   ///< checkOf() its address
    std::uint64_t context = 0; ///< address of the ucontext_t
    std::uint64_t info = 0;    ///< address of the siginfo_t

    [[nodiscard]] static constexpr std::uint64_t checkOf(std::uint64_t address) { return ~address; }
    /// False if a thread with this stack pointer has left the frame at `address`.
    [[nodiscard]] static constexpr bool isAbove(std::uint64_t address, std::uint64_t stackPointer) {
        constexpr std::uint64_t kMostHandlerBytes = std::uint64_t{1} << 20;
        return stackPointer < address && address - stackPointer < kMostHandlerBytes;
    }
};

struct RestoredThread {
    std::uint64_t pointer = 0;
    std::int32_t savedId = 0;
    std::int32_t id = 0; ///< 0 before the thread exists
};

/// The argument of EndControl::entry, which the agent calls once for each step.
struct FinalStateRequest {
    enum class Step : std::uint32_t {
        Confine, ///< while the process has one thread. The result is a FinalStateResult
        Rename,  ///< when it has all
    };
    Step step = Step::Confine;
    std::int32_t mapping = 0;  ///< the agent's descriptor of the rank's mapping
    std::int64_t savedNs = 0;  ///< time of day
    std::uint64_t threads = 0; ///< address of the program's RestoredThread entries
    std::uint64_t threadCount = 0;
};

enum class FinalStateResult : std::uint32_t {
    Unconfined,
    InsideLibrary, ///< a thread is in the middle of an MPI call or of Stopline's own code
    WithoutLog,
    Runs,
};

struct EndControl {
    std::uint64_t entry;   // L: address of a function that takes a FinalStateRequest; 0: no flight recorder
    std::uint64_t control; // L: address of the DataControl
    /// L: from a thread pointer to the address of the thread's outermost SignalFrame.
    std::int64_t signalFrameOffset;
    std::int64_t joinWordOffset; // L: from there to the word that the kernel clears at the thread's exit
    std::atomic<std::int32_t> heldThread;          // L: the first one that waits for the recorder; 0: none
    std::atomic<std::int32_t> handlingThread;      // L: it runs the program's handler of a fatal signal
    std::atomic<std::uint64_t> handledFrame;       // L: its SignalFrame
    std::atomic<std::uint32_t> handlesTermination; // L: 1: the program has set an action for SIGTERM
};

} // namespace stopline::trace
