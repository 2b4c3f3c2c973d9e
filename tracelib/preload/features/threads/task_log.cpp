#include "tracelib/preload/features/threads/task_log.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/threads/thread_inputs.h"

#include <sys/mman.h>
#include <utility>

namespace stopline::preload {

__thread DeferredChildren deferredChildren __attribute__((tls_model("initial-exec")));

namespace {

/// Stored logs have these numbers as the sites of steps.
enum TaskSite : std::uint8_t { kCreationSite = 16, kEndSite, kLeaveSite, kArrivalSite, kYieldSite };

constinit std::atomic<trace::RunningTasks*> runningTasks{nullptr};
__thread unsigned taskDepth __attribute__((tls_model("initial-exec")));

void setInnermostTask(std::uint64_t address, std::uint64_t& before) {
    if (auto* const table = runningTasks.load(std::memory_order_relaxed);
        table != nullptr && thread.slot != 0) {
        before = table->threads[thread.slot - 1].innermost;
        table->threads[thread.slot - 1].innermost = address;
    }
}

} // namespace

std::optional<std::uint64_t> TaskLog::create(Call<> change) {
    constexpr std::uint64_t kNeverZero = std::uint64_t{1} << 32;
    deferredChildren.add();
    const auto turn = threadOrder.taskStep(ThreadStep::Kind::Turn, kCreationSite, {}, change);
    return turn ? std::optional(kNeverZero + *turn) : std::nullopt;
}

bool TaskLog::begin(TaskPoint point, const TaskBegin& task, Call<> change) {
    const std::uint64_t operands[] = {task.name, static_cast<std::uint64_t>(task.stack)};
    return threadOrder.taskStep(ThreadStep::Kind::Began, static_cast<std::uint16_t>(point), operands, change)
        .has_value();
}

bool TaskLog::end(Call<> change) {
    return threadOrder.taskStep(ThreadStep::Kind::Turn, kEndSite, {}, change).has_value();
}

bool TaskLog::leaveWait() {
    return threadOrder.taskStep(ThreadStep::Kind::Turn, kLeaveSite, {}, kNoChange).has_value();
}

bool TaskLog::arrive() {
    return threadOrder.taskStep(ThreadStep::Kind::Arrived, kArrivalSite, {}, kNoChange).has_value();
}

void TaskLog::yield() {
    constexpr std::uint32_t kMostRepeats = 1000; // of a loop that does nothing else
    static __thread struct {
        std::uint64_t end;
        std::uint64_t calls;
        std::uint32_t repeats;
    } last __attribute__((tls_model("initial-exec")));
    if (!threadLog.servesProgram()) {
        return;
    }
    const bool repeats = !rank.replays() && last.end == stepCursor.word &&
                         last.calls == rank.dataControl->calls.load(std::memory_order_relaxed);
    if (!repeats || last.repeats < kMostRepeats) {
        const KeepErrno keep;
        keepPace(fromWord<const void*>(kYieldSite));
        last = {stepCursor.word, stepCursor.calls, repeats ? last.repeats + 1 : 0};
    }
}

std::optional<TaskBegin> TaskLog::next(TaskPoint point) {
    StepCursor cursor = stepCursor;
    if (!threadLog.servesProgram()) {
        return std::nullopt;
    }
    const std::optional<ThreadStep> step = point == TaskPoint::Yield
                                               ? threadLog.next(cursor)
                                               : threadOrder.peek(cursor, point == TaskPoint::Wait);
    if (!step || step->kind != ThreadStep::Kind::Began || step->site != static_cast<std::uint16_t>(point)) {
        return std::nullopt;
    }
    return TaskBegin{threadLog.read(cursor).value_or(0), toWord(threadLog.read(cursor).value_or(0))};
}

Word TaskLog::chooseStack(TaskPoint point) {
    constexpr Word kRoomInBarrier = 4096; // a worker has left the region's frames in its last barrier
    constexpr Word kRoom = 1536;
    const Word room = point == TaskPoint::Barrier ? kRoomInBarrier : kRoom;
    return !TaskFrame::isDeep() ? toWord(__builtin_frame_address(0)) - room : 0;
}

void TaskLog::prepare() {
    using trace::RunningTasks;
    static constinit std::atomic<bool> hasTried{false};
    if (!hasTried.load(std::memory_order_relaxed) && !hasTried.exchange(true) &&
        kernel(SYS_mmap, RunningTasks::kAddress, sizeof(RunningTasks), PROT_READ | PROT_WRITE,
               MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == toWord(RunningTasks::kAddress)) {
        runningTasks = fromWord<RunningTasks*>(toWord(RunningTasks::kAddress));
    }
}

TaskFrame::TaskFrame(std::uint64_t name, const void* data, std::size_t bytes)
    : m_running{name, reinterpret_cast<std::uintptr_t>(data), bytes, 0},
      m_outerChildren(std::exchange(deferredChildren, {})) {
    setInnermostTask(reinterpret_cast<std::uintptr_t>(&m_running), m_running.outer);
    ++taskDepth;
}

TaskFrame::~TaskFrame() {
    std::uint64_t own = 0;
    --taskDepth;
    setInnermostTask(m_running.outer, own);
    deferredChildren = m_outerChildren;
}

bool TaskFrame::isDeep() {
    constexpr unsigned kMostDepth = 32;
    return taskDepth >= kMostDepth;
}

/// Equal addresses on the stack let the debugger find a live stop in a replay.
void TaskFrame::callBelow(Word first, Word second, Word function, Word stack) {
    constexpr std::size_t kMostGap = 16 << 10; // the stacks of a rank that runs alone lie elsewhere
    const auto gap = static_cast<std::size_t>(toWord(__builtin_frame_address(0)) - stack);
    void* const unused = __builtin_alloca(gap <= kMostGap ? gap : 0);
    fromWord<void (*)(Word, Word)>(function)(first, second);
    asm volatile("" : : "r"(unused) : "memory");
}

} // namespace stopline::preload
