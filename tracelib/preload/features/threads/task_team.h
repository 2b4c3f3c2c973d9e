// Holds the deferred tasks of a parallel region in place of the OpenMP runtime, which hands them out inside
// its barriers, where a replay has no say. The live rank has one only with --schedule-tasks.
#pragma once

#include "tracelib/preload/features/threads/task_follower.h"
#include "tracelib/preload/features/threads/task_queues.h"

#include <atomic>

namespace stopline::preload {

/// The team of one parallel region. It lies on the stack of the thread that starts the region.
class TaskTeam {
  public:
    enum class Mode : std::uint8_t {
        Schedules, ///< It chooses the tasks, and each change of its queues is a step.
        Follows,   ///< It replays the choices of the runtime; see TaskLog.
    };

    /// Call it for --schedule-tasks, before the program's first parallel region.
    static void wantLive() { wantedLive = true; }
    [[nodiscard]] static bool isWantedLive() { return wantedLive; }

    TaskTeam(TaskQueues::Rules rules, Mode mode) : m_queues(rules), m_mode(mode) {}

    [[nodiscard]] Mode mode() const { return m_mode; }
    /// Returns true while the log chooses the tasks.
    [[nodiscard]] bool isGuided() const;
    void leaveLog();
    /// The caller must hold the lock of the tasks.
    [[nodiscard]] TaskQueues& queues() { return m_queues; }
    /// Wakes the threads that wait for a change of the queues.
    void announce();

  private:
    friend class TaskMember;
    static inline constinit bool wantedLive = false;

    /// Calls `reached` after each announcement.
    void await(Call<> reached);

    TaskQueues m_queues;
    Mode m_mode;
    /// This counts the threads that have come to a barrier with tasks, summed over those barriers.
    std::uint32_t m_idle = 0;
    alignas(64) std::atomic<std::uint32_t> m_news{0};
    std::atomic<bool> m_hasSleepers{false};
    std::atomic<bool> m_hasLeftLog{false};
    std::atomic<std::uint64_t> m_arrivals{0}; ///< The count is summed over all barriers.
    /// This is the number of the latest barrier with tasks.
    std::atomic<std::uint64_t> m_barrierWithTasks{0};
    /// This is the number of the latest barrier with a winner; see winsElection().
    std::atomic<std::uint64_t> m_barrierWithWinner{0};
};

/// One thread of the team. It lies on that thread's stack, and the team must outlive it.
class TaskMember {
  public:
    /// `level` is the number of regions around the thread.
    TaskMember(TaskTeam& team, TaskQueues::Thread self, int level);
    TaskMember(const TaskMember&) = delete;
    TaskMember& operator=(const TaskMember&) = delete;

    [[nodiscard]] TaskTeam& team() const { return m_team; }
    [[nodiscard]] TaskQueues::Thread place() const { return m_self; }
    [[nodiscard]] Task& runningTask() const { return *m_task; }
    [[nodiscard]] TaskFollower& follower() { return m_follower; }

    /// Creates a child of the running task. start() or TaskFollower::add() must follow, or enter() and
    /// leave().
    [[nodiscard]] Task& create(std::size_t payloadBytes, Task::Function function, bool isFinal) const;
    /// Adds accesses to a task. The caller fills them in.
    static std::span<TaskAccess> addAccesses(Task& task, std::size_t count);
    void start(Task& task, bool mayDefer);
    void enter(Task& task);
    void leave();

    // TaskFollower calls these.
    void noteDeferredTask();
    /// It does not finish the task.
    void run(Task& task, const TaskBegin& begin);

    void openGroup();
    /// Returns true in the one thread that runs a `single` with `copyprivate`. The others go to its barrier.
    bool winsElection();
    // These run other tasks meanwhile.
    void closeGroup();
    void awaitChildren();
    void yield();
    /// Returns when the team has no tasks, whatever its other threads do.
    void drain();
    /// Returns when all threads have come and all tasks have finished. A barrier of the runtime must follow.
    void meet();

  private:
    /// Stored logs have these numbers as the sites of steps.
    enum class Step : std::uint8_t { Add = 1, Finish, Children, Group, Blockers, Yield, Arrive, Barrier };

    bool attempt(Step step, Call<> change);
    void execute(Task& task);
    template <typename Done, typename Take>
    void workUntil(Step step, Done isDone, Take take);

    Task m_implicit;
    TaskTeam& m_team;
    TaskFollower m_follower{*this};
    TaskQueues::Thread m_self;
    int m_level;
    bool m_meets = false;
    std::uint32_t m_allIdle = 0; ///< This is the team's count at the end of the latest barrier with tasks.
    std::uint64_t m_barrier = 1; ///< This is the number of the next barrier.
    Task* m_task = &m_implicit;
};

} // namespace stopline::preload
