#include "tracelib/preload/entry/libc/openmp_observer.h"

#include "tracelib/preload/features/threads/runtime_regions.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <memory>

namespace stopline::preload::observer {

namespace {

/// Surrounds a call of the runtime that creates tasks.
class Creation {
  public:
    /// `waits`: the tasks have finished when the call returns.
    Creation(bool waits, bool allocates)
        : m_scope(waits ? TaskPoint::Wait : TaskPoint::Creation, allocates), m_waits(waits) {}
    ~Creation() {
        if (m_waits) {
            TaskLog::leaveWait();
        }
    }
    Creation(const Creation&) = delete;
    Creation& operator=(const Creation&) = delete;

    static std::uint64_t name() {
        runtimeRegions.noteTask();
        return TaskLog::create().value_or(1);
    }

  private:
    TaskScope m_scope;
    bool m_waits;
};

[[gnu::noinline]] TaskBegin logBegin(std::uint64_t name) {
    const TaskBegin begin{name, TaskLog::chooseStack(taskContext.point)};
    TaskLog::begin(taskContext.point, begin);
    return begin;
}

/// It precedes the program's data of a task from GCC.
struct GnuLabel {
    // The runtime takes these for the start of the data of a loop's task.
    Word bounds[2];
    Word reductions;

    gnu::Pattern pattern;
    TaskContext context; ///< of the creator
    std::uint64_t name;  ///< 0 for an undeferred task, which is not logged
    Word firstIteration;
    bool isOfLoop;
    bool hasData; ///< otherwise the task uses the creator's

    [[nodiscard]] std::size_t alignment() const { return std::max(pattern.alignment, alignof(GnuLabel)); }
    [[nodiscard]] std::size_t offset() const { return (sizeof *this + alignment() - 1) & ~(alignment() - 1); }
    [[nodiscard]] std::size_t totalBytes() const { return offset() + pattern.bytes; }
    [[nodiscard]] void* data() {
        return hasData ? reinterpret_cast<std::byte*>(this) + offset() : pattern.data;
    }
};

/// libomp has set the bounds by now.
void copyGnuTask(GnuLabel* to, const GnuLabel* from) {
    constexpr std::size_t kKept = offsetof(GnuLabel, reductions);
    std::memcpy(reinterpret_cast<std::byte*>(to) + kKept, reinterpret_cast<const std::byte*>(from) + kKept,
                sizeof *to - kKept);
    to->hasData = true;
    const TaskScope inside(from->context);
    from->pattern.copy(to->data(), from->pattern.data);
}

TaskContext contextOf(const GnuLabel& label) {
    return (label.pattern.flags & gnu::kFinal) != 0 ? TaskContext{} : label.context;
}

/// For the state of a deep task. Null without memory.
void* allocateForTask(std::size_t bytes) {
    const TaskScope inRuntime(TaskPoint::Creation, true);
    void* (*const volatile allocate)(std::size_t) = std::malloc; // a direct call could leave the scope
    return allocate(bytes);
}

TaskBegin beginGnuTask(GnuLabel& label) {
    if (label.isOfLoop) {
        std::memcpy(label.data(), label.bounds, sizeof label.bounds);
    }
    return logBegin(
        TaskLog::nameInLoop(label.name, label.isOfLoop ? label.bounds[0] - label.firstIteration : 0));
}

struct DeepRun {
    gnu::Body body;
    void* data;
    TaskScope inside;
    TaskFrame frame;
};

/// Runs the task, unless it is deep. That one is only begun.
[[gnu::noinline]] DeepRun* runOrBeginGnuTask(GnuLabel& label) {
    const TaskBegin begin = beginGnuTask(label);
    void* const data = label.data();
    if (void* const memory = begin.stack == 0 ? allocateForTask(sizeof(DeepRun)) : nullptr) {
        return new (memory) DeepRun{
            label.pattern.body, data, TaskScope(contextOf(label)), {begin.name, data, label.pattern.bytes}};
    }
    const TaskScope inside(contextOf(label));
    TaskFrame::call(begin, {data, label.pattern.bytes, toWord(label.pattern.body), {toWord(data)}});
    TaskLog::end();
    return nullptr;
}

[[gnu::noinline]] void endDeepRun(DeepRun* run) {
    std::destroy_at(run);
    std::free(run);
    TaskLog::end();
}

void runGnuTask(GnuLabel* label) {
    if (DeepRun* const run = runOrBeginGnuTask(*label)) {
        run->body(run->data);
        endDeepRun(run);
    }
}

/// A task that is not logged and has no copy function needs no more than this.
struct ImmediateTask {
    gnu::Body body;
    void* data;
    TaskContext context;
};

/// It always runs inside callRuntime(), so it needs no TaskScope to remember that context.
void runImmediateTask(const ImmediateTask* task) {
    taskContext = task->context;
    thread.allocatesTasks = false;
    deferredChildren.enterUndeferredTask();
    task->body(task->data);
    deferredChildren.leaveUndeferredTask();
    taskContext = {nullptr, 0, TaskPoint::Creation};
    thread.allocatesTasks = true;
}

void runUndeferredGnuTask(GnuLabel* label) {
    const TaskScope inside(contextOf(*label));
    deferredChildren.enterUndeferredTask();
    label->pattern.body(label->data());
    deferredChildren.leaveUndeferredTask();
}

/// The runtime gets a copy function only if the program has one, because it treats such tasks differently.
template <typename... Rest>
void passGnuTask(Word (*function)(STOPLINE_WORDS), GnuLabel& label, Rest... rest) {
    const gnu::Pattern& pattern = label.pattern;
    void* given = &label;
    if (pattern.copy == nullptr && label.name != 0 && pattern.bytes != 0) {
        std::size_t room = label.totalBytes() + label.alignment();
        given = __builtin_alloca(room);
        std::align(label.alignment(), label.totalBytes(), given, room);
        label.hasData = true;
        std::memcpy((new (given) GnuLabel(label))->data(), pattern.data, pattern.bytes);
    }
    function(toWord(label.name != 0 ? runGnuTask : runUndeferredGnuTask), toWord(given),
             pattern.copy != nullptr ? toWord(copyGnuTask) : 0, toWord(label.totalBytes()),
             toWord(label.alignment()), rest...);
}

/// Of the next call of GOMP_task by startDeepGnuTask().
__thread Word deepArguments[10] __attribute__((tls_model("initial-exec")));

/// As startGnuTask() and passGnuTask(), with the label on the heap. Null if the task goes to the runtime as
/// it is.
[[gnu::noinline]] Creation* beginDeepCreation() {
    auto& [body, data, copy, bytes, alignment, ifClause, flags, dependences, priority, event] = deepArguments;
    GnuLabel label{
        {}, 0, gnu::Pattern::of(body, data, copy, bytes, alignment, flags), taskContext, 0, 0, false, false};
    std::size_t room = label.totalBytes() + label.alignment();
    auto* const creation = static_cast<Creation*>(
        (flags & gnu::kDetached) == 0 ? allocateForTask(sizeof(Creation) + room) : nullptr);
    if (creation == nullptr) {
        return nullptr;
    }
    const bool mayDefer = static_cast<std::uint8_t>(ifClause) != 0;
    label.name = mayDefer || (flags & gnu::kHasDependences) != 0 ? Creation::name() : 0;
    label.hasData = copy == 0 && label.name != 0 && bytes != 0;
    void* given = creation + 1;
    auto* const placed = new (std::align(label.alignment(), label.totalBytes(), given, room)) GnuLabel(label);
    if (label.hasData) {
        std::memcpy(placed->data(), label.pattern.data, label.pattern.bytes);
    }
    body = toWord(label.name != 0 ? runGnuTask : runUndeferredGnuTask);
    data = toWord(placed);
    copy = copy != 0 ? toWord(copyGnuTask) : 0;
    bytes = toWord(label.totalBytes());
    alignment = toWord(label.alignment());
    return new (creation) Creation(label.name != 0 && !mayDefer, true);
}

[[gnu::noinline]] void endDeepCreation(Creation* creation) {
    if (creation != nullptr) {
        std::destroy_at(creation);
        std::free(creation);
    }
}

/// `i` is the first iteration.
void passGnuLoop(Word (*function)(STOPLINE_WORDS), STOPLINE_WORDS) {
    GnuLabel label{{}, 0, gnu::Pattern::of(a, b, c, d, e, f), taskContext, Creation::name(), i, true, false};
    label.reductions = (f & gnu::kLoopReduces) != 0 ? fromWord<const Word*>(b)[2] : 0;
    const Creation creation((f & gnu::kLoopWithoutGroup) == 0 || (f & gnu::kLoopMayDefer) == 0, true);
    passGnuTask(function, label, f, g, h, i, j, k);
}

/// It lies between the private and the shared variables of a task from LLVM or Intel.
struct Label {
    llvm::Routine routine;
    std::size_t bytes;
    std::uint64_t name;
    Word boundOffset; ///< of the first iteration in the task of a loop, or 0
    Word firstIteration;
    unsigned flags;
    int level;
};

struct ThreadTasks {
    llvm::Thunk* newest; ///< allocated, but not yet started
    Label* newestLabel;
};
__thread ThreadTasks threadTasks __attribute__((tls_model("initial-exec")));

Label& labelOf(const llvm::Thunk* thunk) {
    return static_cast<Label*>(thunk->shared)[-1];
}

int runTask(int threadId, llvm::Thunk* thunk) {
    const Label& label = labelOf(thunk);
    const Word offset = label.boundOffset != 0
                            ? *fromWord<const Word*>(toWord(thunk) + label.boundOffset) - label.firstIteration
                            : 0;
    const TaskBegin begin = logBegin(TaskLog::nameInLoop(label.name, offset));
    const TaskScope inside(TaskContext{nullptr, label.level, {}, llvm::includesChildren(label.flags)});
    const ThreadTasks outer = std::exchange(threadTasks, {}); // it may wait for the dependences of a new task
    TaskFrame::call(begin, {thunk, label.bytes, toWord(label.routine), {threadId, toWord(thunk)}});
    threadTasks = outer;
    // The runtime would call them next, and they have to precede the step. Only it knows the last part of
    // an untied task.
    if ((label.flags & llvm::kHasDestructors) != 0 && (label.flags & llvm::kTied) != 0) {
        std::exchange(thunk->destructors, [](int, llvm::Thunk*) { return 0; })(threadId, thunk);
    }
    TaskLog::end();
    return 0;
}

/// False if the wrapper could not find the label again. The task then stays as it is.
bool wrap(llvm::Thunk* thunk) {
    if (std::exchange(threadTasks.newest, nullptr) != thunk || thunk->shared != threadTasks.newestLabel + 1) {
        return false;
    }
    labelOf(thunk).routine = std::exchange(thunk->routine, runTask);
    return true;
}

/// `c` is the pattern of the tasks, `d` the if clause, and `h` the nogroup clause. `e` points to the first
/// iteration in the pattern.
template <typename... More>
void passLoop(Word (*function)(STOPLINE_WORDS), STOPLINE_WORDS, More... more) {
    if (auto* const thunk = fromWord<llvm::Thunk*>(c); wrap(thunk)) {
        Label& label = labelOf(thunk);
        label.name = Creation::name();
        label.boundOffset = e - c;
        label.firstIteration = *fromWord<const Word*>(e);
    }
    // The program's copy constructors run inside this call, and keep their heap.
    const Creation creation(static_cast<int>(h) == 0 || static_cast<int>(d) == 0, false);
    callWith(function, STOPLINE_PASS, more...);
}

} // namespace

/// `f` is the if clause, and `g` has flags.
void startGnuTask(STOPLINE_WORDS) {
    const bool mayDefer = static_cast<std::uint8_t>(f) != 0;
    const bool isLogged = mayDefer || (g & gnu::kHasDependences) != 0;
    GnuLabel label{
        {},    0,    gnu::Pattern::of(a, b, c, d, e, g), taskContext, isLogged ? Creation::name() : 0, 0,
        false, false};
    const Creation creation(isLogged && !mayDefer, true);
    passGnuTask(STOPLINE_NEXT(GOMP_task), label, f, g, h, i, j, k);
}

void startDeepGnuTask(Word a, Word b, Word c, Word d, Word e, Word f, Word g, Word h, Word i, Word j) {
    Word* to = deepArguments;
    [&to](auto... words) { ((*to++ = words), ...); }(a, b, c, d, e, f, g, h, i, j);
    Creation* const creation = beginDeepCreation();
    const auto function = STOPLINE_NEXT(GOMP_task);
    const Word* const w = deepArguments;
    callWith(function, w[0], w[1], w[2], w[3], w[4], w[5], w[6], w[7], w[8], w[9]);
    endDeepCreation(creation);
}

void runGnuTaskAtOnce(gnu::Body body, void* data, Word flags) {
    const ImmediateTask task{body, data, (flags & gnu::kFinal) != 0 ? TaskContext{} : taskContext};
    callRuntime(STOPLINE_NEXT(GOMP_task), runImmediateTask, &task, 0L, sizeof task, alignof(ImmediateTask),
                0L, flags, 0L, 0L, 0L);
}

void startGnuLoop(STOPLINE_WORDS) {
    passGnuLoop(STOPLINE_NEXT(GOMP_taskloop), STOPLINE_PASS);
}

void startUnsignedGnuLoop(STOPLINE_WORDS) {
    passGnuLoop(STOPLINE_NEXT(GOMP_taskloop_ull), STOPLINE_PASS);
}

void openGnuGroup() {
    callRuntime(STOPLINE_NEXT(GOMP_taskgroup_start));
}

llvm::Thunk* allocateTask(Word place, int threadId, unsigned flags, std::size_t bytes,
                          std::size_t sharedBytes, llvm::Routine routine) {
    bytes = (bytes + sizeof(Word) - 1) / sizeof(Word) * sizeof(Word);
    auto* const thunk = fromWord<llvm::Thunk*>(callRuntime(STOPLINE_NEXT(__kmpc_omp_task_alloc), place,
                                                           threadId, flags, bytes + sizeof(Label),
                                                           std::max(sharedBytes, sizeof(Word)), routine));
    threadTasks.newest = thunk;
    threadTasks.newestLabel = new (reinterpret_cast<std::byte*>(thunk) + bytes)
        Label{routine, bytes, 0, 0, 0, flags, taskContext.level};
    return thunk;
}

/// An untied task also starts itself again, at each point where it may change threads.
Word startTask(Word place, int threadId, llvm::Thunk* thunk) {
    if (thunk->routine == runTask || wrap(thunk)) {
        labelOf(thunk).name = Creation::name();
        labelOf(thunk).boundOffset = 0;
    }
    const Creation creation(false, thunk->routine == runTask);
    return callWith(STOPLINE_NEXT(__kmpc_omp_task), place, threadId, thunk);
}

Word startDependentTask(STOPLINE_WORDS) {
    auto* const thunk = fromWord<llvm::Thunk*>(c);
    if (wrap(thunk)) {
        labelOf(thunk).name = Creation::name();
    }
    const Creation creation(false, thunk->routine == runTask);
    return STOPLINE_NEXT(__kmpc_omp_task_with_deps)(STOPLINE_PASS);
}

/// The program calls the task's function itself, so the wrapper gets only the later parts of an untied one.
void enterTask(Word place, int threadId, llvm::Thunk* thunk) {
    wrap(thunk);
    deferredChildren.enterUndeferredTask();
    callRuntime(STOPLINE_NEXT(__kmpc_omp_task_begin_if0), place, threadId, thunk);
}

void leaveTask(Word place, int threadId, llvm::Thunk* thunk) {
    callWith(STOPLINE_NEXT(__kmpc_omp_task_complete_if0), place, threadId, thunk);
    deferredChildren.leaveUndeferredTask();
}

void startLoop(STOPLINE_WORDS) {
    passLoop(STOPLINE_NEXT(__kmpc_taskloop), STOPLINE_PASS);
}

void startLoopWithModifier(STOPLINE_WORDS, Word duplicate) {
    passLoop(STOPLINE_NEXT(__kmpc_taskloop_5), STOPLINE_PASS, duplicate);
}

Word yield(Word place, int threadId, int endsPart) {
    TaskLog::yield();
    const TaskScope inRuntime(TaskPoint::Yield);
    return callWith(STOPLINE_NEXT(__kmpc_omp_taskyield), place, threadId, endsPart);
}

} // namespace stopline::preload::observer
