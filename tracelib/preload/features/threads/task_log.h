// The steps that tell which thread began which OpenMP task. The live rank logs them around the runtime's own
// scheduler, and a TaskTeam follows them in a replay.
#pragma once

#include "tracelib/format/control/running_tasks.h"
#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/base/kernel.h"

#include <optional>

namespace stopline::preload {

/// The kinds of calls in which a runtime begins tasks. Stored logs have these numbers as the sites of steps.
enum class TaskPoint : std::uint8_t {
    Barrier,  ///< Its tasks follow TaskLog::arrive().
    Creation, ///< Its tasks follow TaskLog::create().
    Wait,     ///< Its tasks precede TaskLog::leaveWait().
    Yield,    ///< Its tasks follow TaskLog::yield().
};

/// The operands of ThreadStep::Kind::Began.
struct TaskBegin {
    std::uint64_t name = 0;
    /// The task's frames lie at a fixed distance below this address. If it is 0, they may lie anywhere.
    Word stack = 0;
};

/// The program's code and private data of a task.
struct TaskBody {
    void* data;
    std::size_t bytes;
    Word function;
    Word arguments[2];
};

/// This class has only static functions. The live rank logs each step. A replay waits for it, and then calls
/// `change` under the lock of the tasks. The result is false or empty if the log has no such step.
class TaskLog {
  public:
    /// Precedes the creation of a task or of a loop's tasks, and returns their name.
    static std::optional<std::uint64_t> create(Call<> change = kNoChange);
    static bool begin(TaskPoint point, const TaskBegin& task, Call<> change = kNoChange);
    static bool end(Call<> change = kNoChange);
    static bool leaveWait();
    /// Precedes a barrier, or a reduction that may be one.
    static bool arrive();
    /// A polling loop may make more or fewer of these steps in a replay.
    static void yield();

    /// In a replay, returns the task that the thread begins next, if it does so in its present call.
    static std::optional<TaskBegin> next(TaskPoint point);
    /// `offset` is the distance of the task's first iteration from that of the loop.
    static std::uint64_t nameInLoop(std::uint64_t loop, Word offset) {
        return loop + static_cast<std::uint64_t>(offset) * 0x9e3779b97f4a7c15ULL;
    }

    /// Chooses the stack address for a task that the runtime begins. It leaves room for the frames that a
    /// TaskTeam needs instead.
    static Word chooseStack(TaskPoint point);
    /// Maps the table of running tasks.
    static void prepare();

  private:
    static constexpr auto kNoChange = [] { return 1; };
};

/// Tells whether the running task of a thread may have deferred children. A `taskwait` without any needs no
/// step, and recursive programs make millions of those below their cutoff. Each thread has one,
/// `deferredChildren`.
class DeferredChildren {
  public:
    void enterUndeferredTask() { m_none = m_none << 1U | 1U; }
    void leaveUndeferredTask() { m_none >>= 1U; }
    void add() { m_none &= ~std::uint64_t{1}; }
    /// Call it at a `taskwait`. Returns false if it has nothing to wait for.
    bool take() {
        const bool some = (m_none & 1U) == 0;
        m_none |= 1U;
        return some;
    }

  private:
    std::uint64_t m_none; ///< There is a bit for each nested task. The lowest is that of the running one.
};
extern __thread DeferredChildren deferredChildren __attribute__((tls_model("initial-exec")));

/// Surrounds the code of a task. Each level of nested tasks has one on the stack, so it is small, and the
/// work that needs more room is done in functions that have returned by then.
class TaskFrame {
  public:
    TaskFrame(std::uint64_t name, const void* data, std::size_t bytes);
    ~TaskFrame();
    TaskFrame(const TaskFrame&) = delete;
    TaskFrame& operator=(const TaskFrame&) = delete;

    /// Returns true if the thread is in a recursion of tasks, which needs its stack more than equal addresses
    /// in a replay.
    static bool isDeep();

    [[gnu::always_inline]] static void call(TaskBegin task, const TaskBody& body) {
        const TaskFrame frame(task.name, body.data, body.bytes);
        if (task.stack != 0) {
            callBelow(body.arguments[0], body.arguments[1], body.function, task.stack);
        } else {
            fromWord<void (*)(Word, Word)>(body.function)(body.arguments[0], body.arguments[1]);
        }
    }

  private:
    [[gnu::noinline]] static void callBelow(Word first, Word second, Word function, Word stack);

    trace::RunningTask m_running;
    DeferredChildren m_outerChildren;
};

} // namespace stopline::preload
