#include "tracelib/preload/features/threads/task_team.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/threads/task_memory.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/logs/data/segment_gate.h"

#include <linux/futex.h>
#include <memory>
#include <unistd.h>

namespace stopline::preload {

bool TaskTeam::isGuided() const {
    return m_mode == Mode::Follows && !m_hasLeftLog && !threadOrder.isLost();
}

void TaskTeam::leaveLog() {
    m_hasLeftLog = true;
    announce();
}

void TaskTeam::announce() {
    if (rank.replays()) {
        threadOrder.announceTasks();
    }
    ++m_news;
    if (m_hasSleepers.load() && m_hasSleepers.exchange(false)) {
        futexWake(m_news);
    }
}

// It waits in libc, because the debugger takes a Pause in this library for one at the last event.
void TaskTeam::await(Call<> reached) {
    const KeepErrno keep;
    constexpr int kSpins = 4000;
    constexpr int kYields = 200;
    for (std::uint32_t seen = m_news; reached() == 0; seen = m_news) {
        for (int round = 0; m_news.load() == seen; ++round) {
            if (round >= kSpins + kYields) {
                const SegmentGate::Rest rest(m_news, seen);
                m_hasSleepers = true;
                syscall(SYS_futex, &m_news, FUTEX_WAIT, seen,
                        nullptr); // endless, which StallWatch takes for blocked
            } else if (round >= kSpins) {
                syscall(SYS_sched_yield);
            }
        }
    }
}

TaskMember::TaskMember(TaskTeam& team, TaskQueues::Thread self, int level)
    : m_team(team), m_self(self), m_level(level) {
    m_implicit.isShared = true;
    if (level == 1) {
        SegmentGate::joinTeam();
    }
}

bool TaskMember::attempt(Step step, Call<> change) {
    const KeepErrno keep;
    bool hasNews = false;
    const auto changeAndLook = [&] {
        const long result = change();
        hasNews = m_team.m_queues.takeNews();
        return result;
    };
    const bool done = m_team.isGuided()
                          ? threadOrder.lockTasks(changeAndLook)
                          : threadOrder.changeTasks(static_cast<std::uint16_t>(step), changeAndLook);
    if (hasNews) {
        m_team.announce();
    }
    return done;
}

template <typename Done, typename Take>
void TaskMember::workUntil(Step step, Done isDone, Take take) {
    for (;;) {
        Task* next = nullptr;
        m_team.await([&] { return attempt(step, [&] { return isDone() || (next = take()) != nullptr; }); });
        if (next == nullptr) {
            return;
        }
        execute(*next);
    }
}

Task& TaskMember::create(std::size_t payloadBytes, Task::Function function, bool isFinal) const {
    Task& task = *new (TaskMemory::ofThread().take(sizeof(Task) + payloadBytes)) Task;
    task.run = function;
    task.parent = m_task;
    task.isFinal = isFinal || m_task->isFinal;
    return task;
}

/// A further one reads all memory, and so waits for a task with `omp_all_memory`.
std::span<TaskAccess> TaskMember::addAccesses(Task& task, std::size_t count) {
    task.accesses = {static_cast<TaskAccess*>(TaskMemory::ofThread().take((count + 1) * sizeof(TaskAccess))),
                     count + 1};
    std::ranges::uninitialized_default_construct(task.accesses);
    return task.accesses.first(count);
}

void TaskMember::noteDeferredTask() {
    if (m_team.m_barrierWithTasks.load() != m_barrier &&
        m_team.m_barrierWithTasks.exchange(m_barrier) != m_barrier) {
        segmentGate.addTaskThreads(m_level == 1 ? static_cast<int>(m_self.teamSize) : 0);
        m_team.announce();
    }
}

void TaskMember::start(Task& task, bool mayDefer) {
    bool isDeferred = mayDefer && !m_task->isFinal;
    bool isBlocked = false;
    task.group = m_task->group;
    if (isDeferred) {
        noteDeferredTask();
    }
    if (isDeferred || !task.accesses.empty()) {
        attempt(Step::Add, [&] {
            TaskMemory::ofThread().collect();
            isDeferred = m_team.m_queues.add(task, m_self, isDeferred);
            isBlocked = !isDeferred && task.blockers != 0;
            return true;
        });
    }
    if (isBlocked) {
        workUntil(
            Step::Blockers, [&] { return task.blockers == 0; },
            [&] { return m_team.m_queues.takeBefore(task, m_self); });
    }
    if (!isDeferred) {
        execute(task);
    }
}

void TaskMember::execute(Task& task) {
    task.suspended = std::exchange(m_task, &task);
    if (task.run != nullptr) {
        task.run(task, {});
    }
    leave();
}

// Another thread may take the next part of an untied task, and free it, before this part has returned.
void TaskMember::run(Task& task, const TaskBegin& begin) {
    Task* const outer = std::exchange(m_task, &task);
    task.suspended = outer != &task ? outer : task.suspended;
    task.run(task, begin);
    m_task = outer;
}

void TaskMember::enter(Task& task) {
    task.group = m_task->group;
    task.suspended = std::exchange(m_task, &task);
}

void TaskMember::leave() {
    Task& task = *std::exchange(m_task, m_task->suspended);
    if (!task.isShared) {
        TaskMemory::ofThread().give(&task);
        return;
    }
    attempt(Step::Finish, [&] {
        m_team.m_queues.finish(task, m_self);
        return true;
    });
}

void TaskMember::openGroup() {
    auto* const group = new (TaskMemory::ofThread().take(sizeof(TaskGroup))) TaskGroup;
    group->outer = std::exchange(m_task->group, group);
}

bool TaskMember::winsElection() {
    if (rank.replays() && threadLog.servesProgram()) {
        threadOrder.awaitTasks([this] {
            return m_team.m_barrierWithWinner == m_barrier || ThreadOrder::winsNext() ||
                   threadOrder.isPastEnd();
        });
    }
    const bool wins = m_team.m_barrierWithWinner.exchange(m_barrier) != m_barrier;
    m_team.announce();
    return wins;
}

void TaskMember::closeGroup() {
    if (!m_follower.wait()) {
        workUntil(
            Step::Group, [this] { return m_task->group->unfinished == 0; },
            [this] { return m_team.m_queues.takeForGroup(*m_task, m_self); });
    }
    TaskMemory::ofThread().give(std::exchange(m_task->group, m_task->group->outer));
}

void TaskMember::awaitChildren() {
    if (!m_follower.wait() && std::exchange(m_task->hasChildren, false)) {
        workUntil(
            Step::Children, [this] { return m_task->unfinishedChildren == 0; },
            [this] { return m_team.m_queues.takeDescendant(*m_task, m_self); });
    }
}

void TaskMember::yield() {
    if (m_follower.yield()) {
        return;
    }
    const Task* tied = m_task;
    while (tied->isUntied) {
        tied = tied->suspended;
    }
    Task* next = nullptr;
    attempt(Step::Yield, [&] {
        next = tied == &m_implicit && m_meets ? m_team.m_queues.takeAny(m_self)
                                              : m_team.m_queues.takeDescendant(*tied, m_self);
        return true;
    });
    if (next != nullptr) {
        execute(*next);
    }
}

void TaskMember::drain() {
    workUntil(
        Step::Barrier, [this] { return m_team.m_queues.isEmpty(); },
        [this] { return m_team.m_queues.takeAny(m_self); });
}

// A barrier without tasks needs no steps.
void TaskMember::meet() {
    const std::uint64_t all = m_barrier * m_self.teamSize;
    const auto hasTasks = [this] { return m_team.m_barrierWithTasks.load() == m_barrier; };
    if (++m_team.m_arrivals == all) {
        m_team.announce();
    }
    m_team.await([&] { return m_team.m_arrivals.load() == all || hasTasks(); });
    if (hasTasks()) {
        m_allIdle += m_self.teamSize;
        attempt(Step::Arrive, [this] {
            ++m_team.m_idle;
            return true;
        });
        m_team.announce();
        m_meets = true;
        const auto isComplete = [this] { return m_team.m_idle == m_allIdle && m_team.m_queues.isEmpty(); };
        m_follower.workInBarrier(isComplete);
        workUntil(Step::Barrier, isComplete, [this] { return m_team.m_queues.takeAny(m_self); });
        m_meets = false;
        segmentGate.addTaskThreads(m_level == 1 ? -1 : 0);
    }
    ++m_barrier;
}

} // namespace stopline::preload
