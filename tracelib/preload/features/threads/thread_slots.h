// Gives each thread of the program a slot in the thread log, and a replay's threads the same slots.
#pragma once

#include "tracelib/preload/features/threads/thread_log.h"
#include "tracelib/preload/features/threads/worker_rest.h"

namespace stopline::preload {

/// The process has one instance, `threadSlots`.
class ThreadSlots {
  public:
    using Function = void* (*)(void*);

    /// `create` starts a thread with the function and the argument that it is given.
    int start(const void* caller, Function function, void* argument, Call<Function, void*> create);
    /// Returns true if a thread with this id has a slot. Call it only in the live rank.
    [[nodiscard]] bool hasThread(int tid) const;
    /// Visits the slots whose threads have not begun to run, with the first place of each.
    void forEachStarting(Call<unsigned, const StepCursor&> visit) const;

  private:
    static constexpr int kStarting = -1;
    struct Slot {
        std::atomic<int> tid; ///< It is 0 in an unused slot.
        Function function;
        void* argument;
        StepCursor cursor;
        trace::ThreadPhase phase;
        /// The creating thread waits on this futex word while it is 1.
        std::atomic<std::uint32_t> needsArena;
    };

    Slot* claim();
    Slot* assign(const void* caller);
    static void* run(void* slot);

    Slot m_slots[trace::kThreadSlots] = {}; ///< The first one is the main thread's.
    std::atomic<unsigned> m_next{0};
};
extern ThreadSlots threadSlots;

} // namespace stopline::preload
