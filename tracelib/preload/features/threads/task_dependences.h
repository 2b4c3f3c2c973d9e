// The `depend` clauses of unfinished tasks. The accesses of siblings to one address form a queue in the order
// of their creation. Its first writer is granted, or all readers before that one.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/features/threads/task.h"

namespace stopline::preload {

/// The one instance lies in task_queues.cpp. Its callers hold the lock of the tasks.
class TaskDependences {
  public:
    /// Sets the task's blockers.
    void add(Task& task);
    /// `onReady` gets each task that has lost its last blocker.
    void remove(Task& task, Call<Task&> onReady);
    /// Returns true if `later` has to wait for its sibling `earlier` itself.
    [[nodiscard]] static bool conflict(const Task& earlier, const Task& later);

  private:
    static constexpr unsigned kBucketBits = 14;

    /// Returns the link to the last access of a queue, or the end of its bucket.
    TaskAccess*& lastOf(const Task& task, std::uintptr_t address);
    void append(Task& task, TaskAccess& access);
    void unlink(const TaskAccess& access);

    TaskAccess** m_buckets = nullptr; ///< They are made on first use.
};

} // namespace stopline::preload
