// The unfinished tasks of a team. It hands them out by the rules of the program's own runtime, and its
// answers depend only on the order of the calls. All calls need the lock of the tasks.
#pragma once

#include "tracelib/preload/features/threads/task.h"

#include <utility>

namespace stopline::preload {

/// Each TaskTeam owns one.
class TaskQueues {
  public:
    enum class Rules : std::uint8_t {
        Gnu,  ///< There is one queue, taken oldest first. A waiting task runs its children, newest first.
        Llvm, ///< A thread takes the newest task of its own queue, or else the oldest of another one.
    };
    struct Thread {
        std::uint32_t number;
        std::uint32_t teamSize;
    };

    explicit TaskQueues(Rules rules) : m_rules(rules) {}

    /// Returns false if the caller has to run the task, once that has no blockers.
    bool add(Task& task, Thread by, bool mayDefer);
    /// Finishes a shared task, which may be freed by that.
    void finish(Task& task, Thread by);

    // These serve a replay whose log chooses the tasks.
    void addNamed(Task& task, Thread by, std::uint64_t name);
    /// Queues a running task again, so that any thread may take its next part.
    void putBack(Task& task, Thread by, std::uint64_t name);
    /// Returns null unless that task waits here.
    [[nodiscard]] Task* named(std::uint64_t name) const;
    /// The task may have blockers, because the runtime orders fewer tasks than TaskDependences does.
    Task* takeNamed(std::uint64_t name) { return take(named(name)); }

    // These return null if no such task is ready.
    Task* takeAny(Thread by);
    Task* takeDescendant(const Task& waiting, Thread by);
    Task* takeForGroup(const Task& waiting, Thread by);
    /// Takes a task for a creator that has to run the task `kept` itself.
    Task* takeBefore(const Task& kept, Thread by);

    [[nodiscard]] bool isEmpty() const { return m_unfinished == 0; }
    /// Returns true if a waiting thread may have become able to go on since the last call.
    bool takeNews() { return std::exchange(m_hasNews, false); }

  private:
    static constexpr std::uint32_t kQueues = 64;

    [[nodiscard]] std::uint8_t queueOf(Thread by) const {
        return static_cast<std::uint8_t>(m_rules == Rules::Gnu ? 0 : by.number % kQueues);
    }
    [[nodiscard]] bool isFull(const Task& task, Thread by) const;
    void setName(Task& task, std::uint64_t name) const;
    void makeReady(Task& task, Thread by);
    /// Any task fits if `ancestor` is null.
    [[nodiscard]] Task* findInQueues(const Task* ancestor, Thread by) const;
    Task* take(Task* task);
    void countDown(std::uint32_t& unfinished);

    Rules m_rules;
    bool m_hasNews = false;
    std::uint32_t m_unfinished = 0;
    std::uint32_t m_running = 0; ///< This counts the running tasks among those that were queued.
    TaskList<kInQueue> m_queues[kQueues];
};

} // namespace stopline::preload
