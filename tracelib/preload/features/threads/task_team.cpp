#include "tracelib/preload/features/threads/task_team.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/threads/task_memory.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/logs/data/segment_gate.h"

#include <linux/futex.h>
#include <memory>
#include <unistd.h>

namespace stopline::preload {

__thread TaskTeam::Member* TaskTeam::Member::active __attribute__((tls_model("initial-exec")));

void TaskTeam::announce() {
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

TaskTeam::Member::Member(TaskTeam& team, TaskQueues::Thread self, int level)
    : m_team(team), m_self(self), m_level(level) {
    m_implicit.isShared = true;
    if (level == 1) {
        SegmentGate::joinTeam();
    }
}

bool TaskTeam::Member::attempt(Step step, Call<> change) {
    const KeepErrno keep;
    bool hasNews = false;
    const bool done = threadOrder.changeTasks(static_cast<std::uint16_t>(step), [&] {
        const long result = change();
        hasNews = m_team.m_queues.takeNews();
        return result;
    });
    if (hasNews) {
        m_team.announce();
    }
    return done;
}

template <typename Done, typename Take>
void TaskTeam::Member::workUntil(Step step, Done isDone, Take take) {
    for (;;) {
        Task* next = nullptr;
        m_team.await([&] { return attempt(step, [&] { return isDone() || (next = take()) != nullptr; }); });
        if (next == nullptr) {
            return;
        }
        execute(*next);
    }
}

Task& TaskTeam::Member::create(std::size_t payloadBytes, void (*run)(Task&), bool isFinal) const {
    Task& task = *new (TaskMemory::ofThread().take(sizeof(Task) + payloadBytes)) Task;
    task.run = run;
    task.parent = m_task;
    task.isFinal = isFinal || m_task->isFinal;
    return task;
}

/// A further one reads all memory, and so waits for a task with `omp_all_memory`.
std::span<TaskAccess> TaskTeam::Member::addAccesses(Task& task, std::size_t count) {
    task.accesses = {static_cast<TaskAccess*>(TaskMemory::ofThread().take((count + 1) * sizeof(TaskAccess))),
                     count + 1};
    std::ranges::uninitialized_default_construct(task.accesses);
    return task.accesses.first(count);
}

void TaskTeam::Member::start(Task& task, bool mayDefer) {
    bool isDeferred = mayDefer && !m_task->isFinal;
    bool isBlocked = false;
    task.group = m_task->group;
    if (isDeferred && m_team.m_barrierWithTasks.load() != m_barrier &&
        m_team.m_barrierWithTasks.exchange(m_barrier) != m_barrier) {
        segmentGate.addTaskThreads(m_level == 1 ? static_cast<int>(m_self.teamSize) : 0);
        m_team.announce();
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

void TaskTeam::Member::execute(Task& task) {
    task.suspended = std::exchange(m_task, &task);
    if (task.run != nullptr) {
        task.run(task);
    }
    leave();
}

void TaskTeam::Member::enter(Task& task) {
    task.group = m_task->group;
    task.suspended = std::exchange(m_task, &task);
}

void TaskTeam::Member::leave() {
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

void TaskTeam::Member::openGroup() {
    auto* const group = new (TaskMemory::ofThread().take(sizeof(TaskGroup))) TaskGroup;
    group->outer = std::exchange(m_task->group, group);
}

void TaskTeam::Member::closeGroup() {
    workUntil(
        Step::Group, [this] { return m_task->group->unfinished == 0; },
        [this] { return m_team.m_queues.takeForGroup(*m_task, m_self); });
    TaskMemory::ofThread().give(std::exchange(m_task->group, m_task->group->outer));
}

void TaskTeam::Member::awaitChildren() {
    if (std::exchange(m_task->hasChildren, false)) {
        workUntil(
            Step::Children, [this] { return m_task->unfinishedChildren == 0; },
            [this] { return m_team.m_queues.takeDescendant(*m_task, m_self); });
    }
}

void TaskTeam::Member::yield() {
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

// A barrier without tasks needs no steps.
void TaskTeam::Member::meet() {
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
        workUntil(
            Step::Barrier, [this] { return m_team.m_idle == m_allIdle && m_team.m_queues.isEmpty(); },
            [this] { return m_team.m_queues.takeAny(m_self); });
        m_meets = false;
        segmentGate.addTaskThreads(m_level == 1 ? -1 : 0);
    }
    ++m_barrier;
}

} // namespace stopline::preload
