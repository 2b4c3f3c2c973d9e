#pragma once

#include <cstdint>

namespace stopline::preload {

/// What a thread needs. Initial-exec and without constructors: no call to find it; named for the assembly.
struct ThreadState {
    std::uint32_t depth; ///< > 0 inside a traced call: what MPI itself calls is not traced
    std::int32_t tid;    ///< 0 before the first traced call
    std::uint16_t ordinal;
    bool stoppedForEnd;          ///< this call has stopped before teardown once already
    bool asking;                 ///< MPI is asked for our own purposes: nobody is to hear of its errors
    std::uint64_t fortranCaller; ///< return address noted by a Fortran entry point, 0 for none
    std::uint64_t
        fortranCallerBefore; ///< by the one before it, whose inside may be what the last one was called from
    bool inLibrary;          ///< see LibraryScope
    bool inInput;            ///< see InputCall
    enum class Role : std::uint8_t { Unknown, Main, Other } role; ///< see isMainThread()
    std::uint16_t slot; ///< in the thread log, plus 1; 0: its steps are not logged
    bool inCall;        ///< of the data log
    bool hasTurn;       ///< see CallTurn, as the next two
    bool suspends;
    bool suspended;
    bool inStep;         ///< see StepScope
    bool signalPending;  ///< a checkpoint waits for the end of its step or turn
    bool allocatesTasks; ///< see TaskScope
};
extern __thread ThreadState thread asm("stoplineThread") __attribute__((tls_model("initial-exec")));

/// While a wrapper asks MPI about what the user's call names. That may be wrong: then the user's call is to
/// say so, to the user's error handler, and not the question.
class Asking {
  public:
    Asking() { thread.asking = true; }
    ~Asking() { thread.asking = m_before; }
    Asking(const Asking&) = delete;
    Asking& operator=(const Asking&) = delete;

  private:
    bool m_before = thread.asking;
};

/// Keeps errno.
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
