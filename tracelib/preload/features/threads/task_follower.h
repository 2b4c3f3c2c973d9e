// Makes one thread of a TaskTeam run the tasks that it ran live, in the same calls. The team's queues stay
// valid meanwhile, so that the team can schedule the tasks itself where the log ends or does not fit.
#pragma once

#include "tracelib/preload/features/threads/task_log.h"

namespace stopline::preload {

struct Task;
class TaskMember;

/// Each TaskMember owns one. Without a log to follow, each function does nothing and returns false or
/// nothing.
class TaskFollower {
  public:
    explicit TaskFollower(TaskMember& member) : m_member(member) {}

    /// Precedes the creation of a task or of a loop's tasks. With a name, add() and endCreation() follow.
    std::optional<std::uint64_t> beginCreation();
    void add(Task& task, std::uint64_t name);
    void endCreation(bool mayDefer);
    /// Call it when the running task is untied, and has come to the end of a part.
    bool resubmit(const TaskBody& nextPart);
    /// Returns true if another part of the task whose code has just returned is still to run, or has run.
    [[nodiscard]] bool hasResubmitted() const { return m_hasResubmitted; }

    bool wait();
    bool yield();
    bool arrive();
    /// Runs the tasks of a barrier until `isComplete`, which is called under the lock of the tasks.
    void workInBarrier(Call<> isComplete);
    /// Runs the tasks that the log has next, if they began in a call of this kind.
    bool runTasks(TaskPoint point);

  private:
    [[nodiscard]] bool isActive() const;
    /// Leaves the scheduling to the team if a step was missing.
    bool check(bool hasStep);
    [[nodiscard]] Task* find(std::uint64_t name) const;
    // The frames of these two are gone while the task runs.
    [[gnu::noinline]] Task* take(TaskPoint point, const TaskBegin& begin);
    [[gnu::noinline]] void finish(Task& task);
    [[gnu::always_inline]] inline void run(TaskPoint point, const TaskBegin& begin);

    TaskMember& m_member;
    bool m_hasResubmitted = false;
};

} // namespace stopline::preload
