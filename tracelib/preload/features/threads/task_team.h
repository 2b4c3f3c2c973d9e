// Holds the deferred tasks of a parallel region in place of the OpenMP runtime, which hands them out inside
// its barriers, where a replay has no say. Each change of the queues is a logged step.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/features/threads/task_queues.h"

#include <atomic>

namespace stopline::preload {

/// It lies on the stack of the thread that starts the region.
class TaskTeam {
  public:
    class Member;

    explicit TaskTeam(TaskQueues::Rules rules) : m_queues(rules) {}

  private:
    void announce();
    /// Calls `reached` after each announcement.
    void await(Call<> reached);

    TaskQueues m_queues;
    std::uint32_t m_idle = 0; ///< threads that have come to a barrier with tasks, summed over those barriers
    alignas(64) std::atomic<std::uint32_t> m_news{0};
    std::atomic<bool> m_hasSleepers{false};
    std::atomic<std::uint64_t> m_arrivals{0};         ///< summed over all barriers
    std::atomic<std::uint64_t> m_barrierWithTasks{0}; ///< the number of the latest one
};

/// One thread of the team.
class TaskTeam::Member {
  public:
    /// While it exists, the thread's OpenMP calls go to this member, or for null to the runtime.
    class Scope {
      public:
        explicit Scope(Member* member) : m_before(std::exchange(active, member)) {}
        ~Scope() { active = m_before; }
        Scope(const Scope&) = delete;
        Scope& operator=(const Scope&) = delete;

      private:
        Member* m_before;
    };

    /// `level` is the number of regions around the thread.
    Member(TaskTeam& team, TaskQueues::Thread self, int level);
    Member(const Member&) = delete;
    Member& operator=(const Member&) = delete;

    [[nodiscard]] static Member* current() { return active; }
    [[nodiscard]] int level() const { return m_level; }
    [[nodiscard]] std::uint32_t teamSize() const { return m_self.teamSize; }
    [[nodiscard]] const Task& runningTask() const { return *m_task; }

    /// A child of the running task. start() must follow, or enter() and leave().
    [[nodiscard]] Task& create(std::size_t payloadBytes, void (*run)(Task&), bool isFinal) const;
    /// The caller fills them in.
    static std::span<TaskAccess> addAccesses(Task& task, std::size_t count);
    void start(Task& task, bool mayDefer);
    void enter(Task& task);
    void leave();

    void openGroup();
    // These run other tasks meanwhile.
    void closeGroup();
    void awaitChildren();
    void yield();
    /// Returns when all threads have come and all tasks have finished. A barrier of the runtime must follow.
    void meet();

  private:
    /// Stored logs have these numbers as the sites of steps.
    enum class Step : std::uint8_t { Add = 1, Finish, Children, Group, Blockers, Yield, Arrive, Barrier };
    static __thread Member* active __attribute__((tls_model("initial-exec")));

    bool attempt(Step step, Call<> change);
    void execute(Task& task);
    template <typename Done, typename Take>
    void workUntil(Step step, Done isDone, Take take);

    Task m_implicit;
    TaskTeam& m_team;
    TaskQueues::Thread m_self;
    int m_level;
    bool m_meets = false;
    std::uint32_t m_allIdle = 0; ///< the team's count at the end of the latest barrier with tasks
    std::uint64_t m_barrier = 1; ///< the number of the next one
    Task* m_task = &m_implicit;
};

} // namespace stopline::preload
