// Counts how often the program's signal handlers run. A replay repeats only the signals that the rank sends
// to itself, so a lower count shows that it lacks one from a timer, a child or another process.
#pragma once

#include <atomic>
#include <csignal>
#include <cstdint>

namespace stopline::preload {

/// It is part of `rank`. Its counters are atomic, because the handlers of any thread update them.
class HandlerCounter {
  public:
    /// Begins to count, also for the handlers that are installed already.
    void start();

    /// Runs `change(handler)`, which installs a handler and returns the previous one. The kernel gets a
    /// counting handler in place of the program's. The program never sees that.
    template <typename Change>
    sighandler_t install(int number, sighandler_t handler, Change change) {
        if (!counts(number)) {
            return change(handler);
        }
        const sighandler_t before = m_handlers[number].load();
        const sighandler_t previous = change(substitute(number, handler));
        return previous == countingHandler() ? before : previous;
    }

    /// Returns the handler that the signal reaches in the end, or SIG_DFL or SIG_IGN.
    [[nodiscard]] sighandler_t handlerOf(int number) const;
    [[nodiscard]] std::uint64_t runs() const { return m_runs.load(std::memory_order_relaxed); }
    [[nodiscard]] int lastSignal() const { return m_lastSignal.load(std::memory_order_relaxed); }
    [[nodiscard]] static std::uint64_t runsInThread();
    /// Call it when a handler of the program is about to run in the calling thread.
    void noteRun(int number);

  private:
    [[nodiscard]] bool counts(int number) const;
    sighandler_t substitute(int number, sighandler_t handler);
    static sighandler_t countingHandler();
    static void onSignal(int number, siginfo_t* info, void* context);

    bool m_started = false;
    std::atomic<sighandler_t> m_handlers[NSIG] = {};
    std::atomic<std::uint64_t> m_runs{0};
    std::atomic<int> m_lastSignal{0};
};

} // namespace stopline::preload
