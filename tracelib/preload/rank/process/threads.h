// A fork copies one thread. The program's other threads, such as an OpenMP pool, wait in a signal handler
// while it is made, and a past process starts them again on their old stacks and thread-local storage.
// A signal would interrupt a thread that sleeps in a system call, so that thread saves its context in
// advance.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"
#include "tracelib/format/types.h"
#include "tracelib/preload/base/function_ref.h"

#include <optional>

namespace stopline::preload {

/// Parks the threads for a fork, and starts them again in a past process. It is part of `rank`. The thread
/// that takes the checkpoint calls capture(), and then release() or, in a past process, recreate().
class ProgramThreads {
  public:
    /// Threads that appear between these two calls are MPI's, unless `isProgramThread` knows their id.
    void beforeMpiInit();
    void afterMpiInit(trace::DataControl& control, Call<int> isProgramThread) const;
    /// Call it when other threads than the main one make MPI calls, and so take checkpoints.
    void expectOtherCallers() { m_hasOtherCallers = true; }
    [[nodiscard]] bool hasOtherCallers() const { return m_hasOtherCallers; }

    /// Makes a call that may sleep in the kernel and takes no lock. Returns nothing in a past process whose
    /// checkpoint was taken during the call: there, the call has not been made.
    std::optional<long> sleepIn(Call<> call);
    /// Does the same, but a past process makes the call again.
    long repeatableSleep(Call<> call);
    /// Repeats a wait for a semaphore if only the library's signal handler has made it fail with EINTR.
    static int waitThroughCheckpoints(Call<> wait);
    /// That handler calls it.
    static void noteInterruption();
    /// Returns the kernel's id of the thread that libc knows as `id`.
    [[nodiscard]] long currentId(long id) const;

    /// Call it when the agent has started a thread of a restored process again, with a new id.
    void rename(int known, int current);

    /// Parks the other threads. `signalled` says that the agent has sent them the signal. release() must
    /// follow, also after a failure.
    bool capture(const trace::DataControl& control, bool signalled);
    void release();
    [[nodiscard]] bool isCapturing() const { return m_capturing; }
    /// In a checkpoint, it visits the thread pointer of each other thread.
    void forEachCaptured(Call<const void*> visit) const;
    /// The signal handler of the other threads calls it. It returns at once if the signal has come after its
    /// checkpoint was given up.
    void park();
    /// Call it when the main thread of the live rank has taken or refused the checkpoint of a stop.
    void finishStop();
    /// Starts the captured threads in a past process. They wait until `gate`, if any, is not 0. The main
    /// thread leads the process, whichever thread has taken the checkpoint.
    bool recreate(std::atomic<std::uint32_t>* gate);
    /// Lets the thread with this pointer through the gate of recreate(), and waits there in its place.
    void yieldTo(void* storage);
    /// Does the same, but not before endHold().
    void yieldAfterHold(void* storage) { m_admittedLater = storage; }
    void endHold();

  private:
    struct Parked {
        Parked* next;
        long tid;
        void* storage; ///< This is the thread pointer.
        bool isMain;
        int* joinWord; ///< It holds libc's id of the thread; the kernel clears it when the thread exits.
        void* jump[5];
        alignas(16) char stack[256]; ///< It is used until resume() has jumped.

        void describeThisThread();
    };
    /// This state is not on the thread's stack, because a sleeping thread can be cancelled.
    struct Sleeper {
        enum class State : std::uint8_t { Free, Claimed, Asleep, Held };
        std::atomic<State> state;
        Parked context;

        bool change(State from, State to) { return state.compare_exchange_strong(from, to); }
    };
    struct Renamed {
        int known;
        int current;
    };

    bool holdSleeper(int tid);
    void awaitRelease();
    void awaitGate() const;
    bool restart(Parked& parked);
    /// A thread calls it when a past process has started it again.
    void onRestart();
    static int resume(void* parked);
    bool isParked(int tid) const;
    void lock();

    static constexpr std::size_t kMostThreads = 512;
    int m_beforeInit[kMostThreads] = {};
    Sleeper m_sleepers[64] = {};
    Renamed m_renamed[kMostThreads] = {};
    std::atomic<bool> m_inInput{false}; ///< A thread was signalled while it logged an input.
    Parked* m_parked = nullptr;         ///< This is a list on the threads' own stacks.
    std::atomic<bool> m_locked{false};
    std::atomic<std::uint32_t> m_generation{0}; ///< This futex word grows at release().
    std::atomic<std::uint32_t> m_arrivals{0};   ///< This is a futex word.
    std::atomic<bool> m_capturing{false};
    std::atomic<bool> m_hasOtherCallers{false};
    Parked m_taker{}; ///< This is the thread that takes the checkpoint.
    /// It has handed its task to the main thread, which must start it again.
    std::atomic<bool> m_takerLeft{false};
    std::size_t m_restarted = 0;
    TimeNs m_restartedUntil = 0; ///< Until then, a capture waits for the threads of recreate().
    std::atomic<std::uint32_t>* m_gate = nullptr;
    std::atomic<void*> m_admitted{nullptr}; ///< This is the thread that need not wait for the gate.
    void* m_admittedLater = nullptr;
};

} // namespace stopline::preload
