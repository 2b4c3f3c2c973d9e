// What the library (L) tells its agent, so that the agent can save and restore the rank's final state.
// See resources/docs/internals/final-state.md.
#pragma once

#include <atomic>
#include <cstdint>

namespace stopline::trace {

/// Lies on the stack of a thread while it handles a fatal signal. A handler can leave it behind by longjmp.
struct SignalFrame {
    std::uint64_t check = 0;   ///< This is checkOf() the frame's own address.
    std::uint64_t context = 0; ///< This is the address of the ucontext_t.
    std::uint64_t info = 0;    ///< This is the address of the siginfo_t.

    [[nodiscard]] static constexpr std::uint64_t checkOf(std::uint64_t address) { return ~address; }
    /// Returns false if a thread with this stack pointer has left the frame at `address`.
    [[nodiscard]] static constexpr bool isAbove(std::uint64_t address, std::uint64_t stackPointer) {
        constexpr std::uint64_t kMostHandlerBytes = std::uint64_t{1} << 20;
        return stackPointer < address && address - stackPointer < kMostHandlerBytes;
    }
};

struct RestoredThread {
    std::uint64_t pointer = 0;
    std::int32_t savedId = 0;
    std::int32_t id = 0; ///< It is 0 before the thread exists.
};

/// The argument of EndControl::entry, which the agent calls once for each step.
struct FinalStateRequest {
    enum class Step : std::uint32_t {
        Confine, ///< This step comes while the process has one thread. Its result is a FinalStateResult.
        Rename,  ///< This step comes when the process has all its threads.
    };
    Step step = Step::Confine;
    std::int32_t mapping = 0;  ///< This is the agent's descriptor of the rank's mapping.
    std::int64_t savedNs = 0;  ///< This is the time of day.
    std::uint64_t threads = 0; ///< This is the address of the program's RestoredThread entries.
    std::uint64_t threadCount = 0;
};

enum class FinalStateResult : std::uint32_t {
    Unconfined,
    InsideLibrary, ///< A thread is in the middle of an MPI call or of Stopline's own code.
    WithoutLog,
    Runs,
};

struct EndControl {
    /// L: The address of a function that takes a FinalStateRequest, or 0 without a flight recorder.
    std::uint64_t entry;
    std::uint64_t control; // L: Address of the DataControl.
    /// L: The offset from a thread pointer to the address of the thread's outermost SignalFrame.
    std::int64_t signalFrameOffset;
    /// L: The offset from a thread pointer to the word that the kernel clears at the thread's exit.
    std::int64_t joinWordOffset;
    std::atomic<std::int32_t> heldThread; // L: The first thread that waits for the recorder, or 0.
    /// L: The thread that runs the program's handler of a fatal signal.
    std::atomic<std::int32_t> handlingThread;
    std::atomic<std::uint64_t> handledFrame; // L: The SignalFrame of that thread.
    /// L: 1 means that the program has set an action for SIGTERM.
    std::atomic<std::uint32_t> handlesTermination;
};

} // namespace stopline::trace
