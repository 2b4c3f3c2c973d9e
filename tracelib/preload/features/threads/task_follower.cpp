#include "tracelib/preload/features/threads/task_follower.h"

#include "tracelib/preload/features/threads/task_memory.h"
#include "tracelib/preload/features/threads/task_team.h"
#include "tracelib/preload/features/threads/thread_order.h"

namespace stopline::preload {

bool TaskFollower::isActive() const {
    return m_member.team().isGuided();
}

bool TaskFollower::check(bool hasStep) {
    if (!hasStep) {
        m_member.team().leaveLog();
    }
    return hasStep;
}

std::optional<std::uint64_t> TaskFollower::beginCreation() {
    if (!isActive()) {
        return std::nullopt;
    }
    const std::optional<std::uint64_t> name = TaskLog::create([] {
        TaskMemory::ofThread().collect();
        return true;
    });
    check(name.has_value());
    return name;
}

void TaskFollower::add(Task& task, std::uint64_t name) {
    task.group = m_member.runningTask().group;
    m_member.noteDeferredTask();
    threadOrder.lockTasks([&] {
        m_member.team().queues().addNamed(task, m_member.place(), name);
        return true;
    });
    m_member.team().announce();
}

void TaskFollower::endCreation(bool mayDefer) {
    if (mayDefer) {
        runTasks(TaskPoint::Creation);
    } else {
        m_member.awaitChildren();
    }
}

bool TaskFollower::resubmit(const TaskBody& nextPart) {
    const std::optional<std::uint64_t> name = beginCreation();
    if (!name) {
        return false;
    }
    if (Task& task = m_member.runningTask(); task.isCounted) {
        threadOrder.lockTasks([&] {
            m_member.team().queues().putBack(task, m_member.place(), *name);
            return true;
        });
        m_member.team().announce();
        runTasks(TaskPoint::Creation);
        m_hasResubmitted = true;
        return true;
    }
    // The parts of an undeferred task run inside each other.
    const TaskBegin begin{*name, TaskLog::next(TaskPoint::Creation).value_or(TaskBegin()).stack};
    if (!check(TaskLog::begin(TaskPoint::Creation, begin))) {
        return false;
    }
    TaskFrame::call(begin, nextPart);
    check(TaskLog::end());
    return true;
}

bool TaskFollower::wait() {
    return runTasks(TaskPoint::Wait) && check(TaskLog::leaveWait());
}

bool TaskFollower::yield() {
    if (isActive()) {
        TaskLog::yield();
    }
    return runTasks(TaskPoint::Yield) && check(!threadOrder.isPastEnd());
}

bool TaskFollower::arrive() {
    return isActive() && check(TaskLog::arrive());
}

Task* TaskFollower::find(std::uint64_t name) const {
    Task* task = nullptr;
    threadOrder.lockTasks([&] { return (task = m_member.team().queues().named(name)) != nullptr; });
    return task;
}

// libgomp can give a thread that is slow to leave a barrier the tasks that others create after it. Those do
// not exist yet, and are left to runTasks().
void TaskFollower::workInBarrier(Call<> isComplete) {
    while (isActive()) {
        std::optional<TaskBegin> begin;
        threadOrder.awaitTasks([&] {
            begin = TaskLog::next(TaskPoint::Barrier);
            begin = begin && find(begin->name) != nullptr ? begin : std::nullopt;
            return begin || !isActive() || threadOrder.lockTasks(isComplete);
        });
        if (!begin) {
            return;
        }
        run(TaskPoint::Barrier, *begin);
    }
}

bool TaskFollower::runTasks(TaskPoint point) {
    while (isActive()) {
        const std::optional<TaskBegin> begin = TaskLog::next(point);
        if (!begin) {
            return true;
        }
        threadOrder.awaitTasks([&] { return find(begin->name) != nullptr || !isActive(); });
        run(point, *begin);
    }
    return false;
}

void TaskFollower::run(TaskPoint point, const TaskBegin& begin) {
    if (Task* const task = take(point, begin)) {
        m_member.run(*task, begin);
        finish(*task);
    }
}

Task* TaskFollower::take(TaskPoint point, const TaskBegin& begin) {
    Task* task = nullptr;
    const auto change = [&] { return (task = m_member.team().queues().takeNamed(begin.name)) != nullptr; };
    return check(TaskLog::begin(point, begin, change)) ? task : nullptr;
}

void TaskFollower::finish(Task& task) {
    TaskQueues& queues = m_member.team().queues();
    const bool isFinished = !std::exchange(m_hasResubmitted, false); // otherwise it may have been freed
    bool hasNews = false;
    const auto change = [&] {
        if (isFinished) {
            queues.finish(task, m_member.place());
        }
        hasNews = queues.isEmpty();
        return true;
    };
    if (!check(TaskLog::end(change))) {
        threadOrder.lockTasks(change);
    }
    if (hasNews || !isActive()) {
        m_member.team().announce();
    }
}

} // namespace stopline::preload
