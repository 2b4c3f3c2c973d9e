// An OpenMP task of a TaskTeam, and the lists that hold it while it is ready to run.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace stopline::preload {

struct Task;
struct TaskBegin;

struct TaskLinks {
    Task* older;
    Task* newer;
};

/// A task is in one list of each kind.
enum TaskListKind : std::uint8_t { kInQueue, kInParent, kInGroup, kTaskListKinds };

template <TaskListKind kKind>
struct TaskList {
    void add(Task& task);
    void remove(Task& task);

    Task* oldest = nullptr;
    Task* newest = nullptr;
    std::uint32_t size = 0;
};

struct TaskGroup {
    TaskGroup* outer = nullptr;
    TaskList<kInGroup> ready;
    std::uint32_t unfinished = 0;
};

/// One item of a `depend` clause. See TaskDependences.
struct TaskAccess {
    static constexpr std::uintptr_t kAllMemory = 0;

    std::uintptr_t address = kAllMemory;
    bool writes = false;
    bool isGranted = false;
    Task* task = nullptr; ///< It is null if the task has another access to this address.
    TaskAccess* earlier = nullptr;
    TaskAccess* later = nullptr;
    TaskAccess* nextInBucket = nullptr;
};

/// The data that the compiler has made for the task follow it in memory.
struct alignas(64) Task {
    using Function = void (*)(Task&, const TaskBegin&);

    [[nodiscard]] void* payload() { return this + 1; }

    Function run = nullptr;     ///< It is null for a wait that only has dependences.
    Task* parent = nullptr;     ///< It is null once the task has finished.
    Task* suspended = nullptr;  ///< This is the task that its thread goes on with.
    TaskGroup* group = nullptr; ///< This can also be a group that the running task has opened.
    std::span<TaskAccess> accesses;
    bool isFinal = false;
    bool isUntied = false;    ///< It may yield to tasks that do not descend from it.
    bool isShared = false;    ///< Other threads may refer to it.
    bool hasChildren = false; ///< It has had deferred children since its last taskwait.

    // The others belong to TaskQueues.
    bool isCounted = false; ///< It is counted as unfinished.
    bool isKept = false;    ///< It is kept for one thread, and so enters no queue.
    std::uint8_t queue = 0;
    std::uint32_t blockers = 0;   ///< This counts the accesses that are not granted.
    std::uint32_t references = 1; ///< It has one reference of its own, and one for each shared child.
    std::uint32_t unfinishedChildren = 0;
    TaskList<kInParent> readyChildren;
    std::uint64_t name = 0; ///< This is its name in the TaskLog, until the task is taken.
    Task* nextNamed = nullptr;
    const void* queues = nullptr; ///< These are the queues that have it under its name.
    TaskLinks links[kTaskListKinds] = {};
};

template <TaskListKind kKind>
void TaskList<kKind>::add(Task& task) {
    task.links[kKind] = {newest, nullptr};
    (newest != nullptr ? newest->links[kKind].newer : oldest) = &task;
    newest = &task;
    ++size;
}

template <TaskListKind kKind>
void TaskList<kKind>::remove(Task& task) {
    const auto [older, newer] = task.links[kKind];
    (older != nullptr ? older->links[kKind].newer : oldest) = newer;
    (newer != nullptr ? newer->links[kKind].older : newest) = older;
    --size;
}

} // namespace stopline::preload
