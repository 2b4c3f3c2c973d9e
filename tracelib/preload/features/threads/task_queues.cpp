#include "tracelib/preload/features/threads/task_queues.h"

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/features/threads/task_dependences.h"
#include "tracelib/preload/features/threads/task_memory.h"

#include <algorithm>

namespace stopline::preload {

namespace {

constinit TaskDependences taskDependences;

/// Only replays name their tasks, so the table grows at its first use.
constinit Pool<Task*, 1> namedTasks;
constinit std::size_t nameBuckets = 0;

/// The link to the task of that name, or the end of its bucket.
Task*& linkOfName(std::uint64_t name) {
    constexpr std::size_t kBuckets = 1 << 14;
    if (nameBuckets == 0) [[unlikely]] {
        nameBuckets = namedTasks.reserve(kBuckets) ? kBuckets : 1;
    }
    Task** link = &namedTasks[(name * 0xd6e8feb86659fd93ULL >> 48U) & (nameBuckets - 1)];
    while (*link != nullptr && (*link)->name != name) {
        link = &(*link)->nextNamed;
    }
    return *link;
}

bool descendsFrom(const Task* task, const Task* ancestor) {
    while (task != nullptr && task != ancestor) {
        task = task->parent;
    }
    return task != nullptr;
}

void dropReference(Task& task) {
    if (--task.references == 0) {
        TaskMemory::ofThread().give(&task);
    }
}

} // namespace

bool TaskQueues::isFull(const Task& task, Thread by) const {
    constexpr std::uint32_t kGnuTasksPerThread = 64;
    constexpr std::uint32_t kLlvmQueueSize = 256;
    const std::uint32_t queued = m_queues[queueOf(by)].size;
    return m_rules == Rules::Gnu ? queued + m_running > kGnuTasksPerThread * by.teamSize
                                 : task.blockers == 0 && queued >= kLlvmQueueSize;
}

bool TaskQueues::add(Task& task, Thread by, bool mayDefer) {
    taskDependences.add(task);
    task.isKept = !mayDefer || (task.name == 0 && isFull(task, by));
    if (task.isKept && task.accesses.empty()) {
        return false;
    }
    for (Task* one = &task; !one->isShared; one = one->parent) {
        one->isShared = true;
        ++one->parent->references;
    }
    if (task.isKept) {
        return false;
    }
    task.isCounted = task.parent->hasChildren = true;
    ++m_unfinished;
    ++task.parent->unfinishedChildren;
    if (task.group != nullptr) {
        ++task.group->unfinished;
    }
    if (task.blockers == 0) {
        makeReady(task, by);
    }
    return true;
}

void TaskQueues::setName(Task& task, std::uint64_t name) const {
    task.name = name;
    task.queues = this;
    task.nextNamed = std::exchange(linkOfName(name), &task);
}

void TaskQueues::addNamed(Task& task, Thread by, std::uint64_t name) {
    setName(task, name);
    add(task, by, true);
}

void TaskQueues::putBack(Task& task, Thread by, std::uint64_t name) {
    setName(task, name);
    --m_running;
    task.isKept = false;
    if (task.blockers == 0) {
        makeReady(task, by);
    }
}

Task* TaskQueues::named(std::uint64_t name) const {
    Task* const task = linkOfName(name);
    return task != nullptr && task->queues == this ? task : nullptr;
}

void TaskQueues::makeReady(Task& task, Thread by) {
    m_hasNews = true;
    if (task.isKept) {
        return;
    }
    task.queue = queueOf(by);
    m_queues[task.queue].add(task);
    task.parent->readyChildren.add(task);
    if (task.group != nullptr) {
        task.group->ready.add(task);
    }
}

void TaskQueues::countDown(std::uint32_t& unfinished) {
    m_hasNews = --unfinished == 0 || m_hasNews;
}

void TaskQueues::finish(Task& task, Thread by) {
    if (!task.accesses.empty()) {
        taskDependences.remove(task, [&](Task& ready) {
            makeReady(ready, by);
            return 0;
        });
        TaskMemory::ofThread().give(task.accesses.data());
    }
    if (task.isCounted) {
        --m_running;
        countDown(m_unfinished);
        countDown(task.parent->unfinishedChildren);
        if (task.group != nullptr) {
            countDown(task.group->unfinished);
        }
    }
    dropReference(*std::exchange(task.parent, nullptr));
    dropReference(task);
}

Task* TaskQueues::take(Task* task) {
    if (task == nullptr) {
        return nullptr;
    }
    ++m_running;
    if (task->name != 0) {
        linkOfName(task->name) = task->nextNamed;
        task->name = 0;
    }
    task->isKept = task->blockers != 0;
    if (!task->isKept) {
        m_queues[task->queue].remove(*task);
        task->parent->readyChildren.remove(*task);
        if (task->group != nullptr) {
            task->group->ready.remove(*task);
        }
        // The next task of that queue may descend from a waiting one.
        m_hasNews = m_hasNews || (m_rules == Rules::Llvm && m_queues[task->queue].size != 0);
    }
    return task;
}

Task* TaskQueues::findInQueues(const Task* ancestor, Thread by) const {
    const std::uint32_t queues = std::min(by.teamSize, kQueues);
    for (std::uint32_t distance = 0; distance < queues; ++distance) {
        const TaskList<kInQueue>& queue = m_queues[(by.number + distance) % queues];
        Task* const task = distance == 0 ? queue.newest : queue.oldest;
        if (task != nullptr && (ancestor == nullptr || descendsFrom(task, ancestor))) {
            return task;
        }
    }
    return nullptr;
}

Task* TaskQueues::takeAny(Thread by) {
    return take(m_rules == Rules::Gnu ? m_queues[0].oldest : findInQueues(nullptr, by));
}

Task* TaskQueues::takeDescendant(const Task& waiting, Thread by) {
    Task* const queued = m_rules == Rules::Llvm ? findInQueues(&waiting, by) : nullptr;
    return take(queued != nullptr ? queued : waiting.readyChildren.newest);
}

/// The group's tasks may depend on children from before the group.
Task* TaskQueues::takeForGroup(const Task& waiting, Thread by) {
    Task* const member = waiting.group->ready.newest;
    return member != nullptr ? take(member) : takeDescendant(waiting, by);
}

Task* TaskQueues::takeBefore(const Task& kept, Thread by) {
    Task* sibling = m_rules == Rules::Gnu ? kept.parent->readyChildren.newest : nullptr;
    while (sibling != nullptr && !TaskDependences::conflict(*sibling, kept)) {
        sibling = sibling->links[kInParent].older;
    }
    return sibling != nullptr ? take(sibling) : takeDescendant(*kept.parent, by);
}

} // namespace stopline::preload
