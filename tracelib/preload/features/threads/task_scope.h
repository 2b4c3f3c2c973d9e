// Where the OpenMP calls of a thread go.
#pragma once

#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/features/threads/task_log.h"

#include <utility>

namespace stopline::preload {

class TaskMember;

struct TaskContext {
    TaskMember* member; ///< Null means that the runtime has the tasks, and they are logged.
    int level; ///< This is the level of the region. Zero means that the calls go straight to the runtime.
    TaskPoint point;      ///< This is the point for the tasks that the runtime begins now.
    bool isFinal = false; ///< The task's children run at once, so only a yield can begin a logged task.
};
inline constinit thread_local TaskContext taskContext __attribute__((tls_model("initial-exec"))){};

/// Sets the thread's TaskContext for a scope, and then restores the previous one.
class TaskScope {
  public:
    /// Use this form around the program's code.
    explicit TaskScope(const TaskContext& context) : TaskScope(context, false) {}
    /// Use this form around a call of the runtime, because libomp's functions call each other through ours.
    /// With `allocates`, its blocks come from the LibraryHeap: a replay lacks them, and they would move the
    /// program's.
    explicit TaskScope(TaskPoint point, bool allocates = false) : TaskScope({nullptr, 0, point}, allocates) {}
    ~TaskScope() {
        taskContext = m_before;
        thread.allocatesTasks = m_allocatedBefore;
    }
    TaskScope(const TaskScope&) = delete;
    TaskScope& operator=(const TaskScope&) = delete;

  private:
    TaskScope(const TaskContext& context, bool allocates)
        : m_before(std::exchange(taskContext, context)),
          m_allocatedBefore(std::exchange(thread.allocatesTasks, allocates)) {}

    TaskContext m_before;
    bool m_allocatedBefore;
};

} // namespace stopline::preload
