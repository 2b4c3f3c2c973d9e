#pragma once

#include <cstdint>

namespace stopline::preload {

/// The library's state for one thread. It lies in initial-exec thread-local storage and has no constructor,
/// so finding it needs no call. Assembly code refers to it by its symbol.
struct ThreadState {
    /// It is above 0 inside a traced call. The calls that MPI itself makes there are not traced.
    std::uint32_t depth;
    std::int32_t tid; ///< It is 0 before the first traced call.
    std::uint16_t ordinal;
    bool stoppedForEnd; ///< This call has already stopped once before teardown.
    bool asking; ///< The library is asking MPI for its own purposes, so errors must not reach the program.
    std::uint64_t fortranCaller; ///< This is the return address that a Fortran entry point has noted, or 0.
    /// This is the address that the previous Fortran entry point has noted. The last entry point may have
    /// been called from inside that one.
    std::uint64_t fortranCallerBefore;
    bool inLibrary;                                               ///< see LibraryScope
    bool inInput;                                                 ///< see InputCall
    enum class Role : std::uint8_t { Unknown, Main, Other } role; ///< see isMainThread()
    /// This is the slot in the thread log, plus 1. Zero means that the thread's steps are not logged.
    std::uint16_t slot;
    bool inCall;  ///< The thread is in a call of the data log.
    bool hasTurn; ///< This flag and the next two belong to CallTurn.
    bool suspends;
    bool suspended;
    bool inStep;         ///< see StepScope
    bool signalPending;  ///< A checkpoint waits for the end of its step or turn.
    bool allocatesTasks; ///< see TaskScope
    /// This is the execution time at the entry of the present call, or 0 if no stage has read the clock yet.
    std::int64_t entryTime;
};
extern __thread ThreadState thread asm("stoplineThread") __attribute__((tls_model("initial-exec")));

/// Marks a scope in which a wrapper asks MPI about the arguments of the user's call. If they are invalid, the
/// error must reach the user's error handler from the user's call, and not from the wrapper's question.
class Asking {
  public:
    Asking() { thread.asking = true; }
    ~Asking() { thread.asking = m_before; }
    Asking(const Asking&) = delete;
    Asking& operator=(const Asking&) = delete;

  private:
    bool m_before = thread.asking;
};

/// Returns true in the main thread. It keeps errno.
bool isMainThread();

/// While it exists, the thread works for MPI or for this library: its allocations come from the LibraryHeap,
/// and its inputs are not logged.
class LibraryScope {
  public:
    /// `inside` is false for program code that MPI calls back.
    explicit LibraryScope(bool inside = true) { set(inside); }
    ~LibraryScope() { set(m_before); }
    LibraryScope(const LibraryScope&) = delete;
    LibraryScope& operator=(const LibraryScope&) = delete;

  private:
    /// The compiler assumes that malloc reads no variable.
    static void set(bool inside) { static_cast<volatile bool&>(thread.inLibrary) = inside; }

    bool m_before = thread.inLibrary;
};

} // namespace stopline::preload
