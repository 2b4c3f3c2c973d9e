// The tasks of programs from LLVM's and Intel's compilers.
#include "tracelib/preload/entry/libc/openmp_tasks.h"

#include <cstring>

// NOLINTNEXTLINE(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" int __kmpc_global_thread_num(Word place);

namespace stopline::preload::llvm {

struct Dependence {
    std::uintptr_t address;
    std::size_t bytes;
    std::uint8_t kind;
};

namespace {

/// It lies between the Task and its Thunk.
struct alignas(Task) Header {
    Word place;
    std::size_t bytes;
    std::size_t sharedBytes;
    unsigned flags;
    TaskSettings settings;
    Word context = 0; ///< the runtime's task for an undeferred one
    bool runsParts = false;
    bool hasNextPart = false;
};

Header& headerOf(Thunk* thunk) {
    return reinterpret_cast<Header*>(thunk)[-1];
}

Task& taskOf(Thunk* thunk) {
    return reinterpret_cast<Task*>(&headerOf(thunk))[-1];
}

Thunk* thunkOf(Task& task) {
    return reinterpret_cast<Thunk*>(static_cast<Header*>(task.payload()) + 1);
}

Word openContext(int threadId, Thunk* thunk) {
    const Word place = headerOf(thunk).place;
    const Word context =
        callRuntime(STOPLINE_NEXT(__kmpc_omp_task_alloc), place, threadId,
                    kTied | (taskOf(thunk).isFinal ? kFinal : 0), sizeof(Thunk), 0L, thunk->routine);
    callRuntime(STOPLINE_NEXT(__kmpc_omp_task_begin_if0), place, threadId, context);
    return context;
}

void destroy(int threadId, Thunk* thunk) {
    if ((headerOf(thunk).flags & kHasDestructors) != 0) {
        thunk->destructors(threadId, thunk);
    }
}

TaskBody bodyOf(int threadId, Thunk* thunk) {
    return {thunk, headerOf(thunk).bytes, toWord(thunk->routine), {threadId, toWord(thunk)}};
}

/// An untied task starts itself again and returns, at each point where it may change threads.
void runParts(int threadId, Thunk* thunk) {
    Header& header = headerOf(thunk);
    header.hasNextPart = true;
    if (!std::exchange(header.runsParts, true)) {
        while (std::exchange(header.hasNextPart, false)) {
            thunk->routine(threadId, thunk);
        }
    }
}

void run(Task& task, const TaskBegin& begin) {
    Thunk* const thunk = thunkOf(task);
    const Word place = headerOf(thunk).place;
    const int threadId = STOPLINE_NEXT(__kmpc_global_thread_num)(place);
    const Word context = openContext(threadId, thunk);
    const TaskFollower& follower = taskContext.member->follower();
    const TaskScope inside(contextInTask(includesChildren(headerOf(thunk).flags)));
    headerOf(thunk).settings.apply();
    TaskFrame::call(begin, bodyOf(threadId, thunk));
    if (!follower.hasResubmitted()) {
        destroy(threadId, thunk);
    }
    callRuntime(STOPLINE_NEXT(__kmpc_omp_task_complete_if0), place, threadId, context);
}

void addDependences(Task& task, std::span<const Dependence> first, std::span<const Dependence> second) {
    constexpr std::uint8_t kReads = 1;
    constexpr std::uint8_t kKinds = 0xf;
    constexpr std::uint8_t kAllMemory = 0x80;
    TaskAccess* access = TaskMember::addAccesses(task, first.size() + second.size()).data();
    for (const std::span<const Dependence> list : {first, second}) {
        for (const Dependence& one : list) {
            const bool isAll = one.kind == kAllMemory || one.address == UINTPTR_MAX;
            access->address = isAll ? TaskAccess::kAllMemory : one.address;
            access->writes = isAll || (one.address != 0 && (one.kind & kKinds) != kReads);
            ++access;
        }
    }
}

struct Loop {
    TaskLoop tasks;
    Thunk* pattern;
    Word boundOffsets[2];
    void (*duplicate)(Thunk* to, Thunk* from, int isLast);
};

/// A task of the runtime that starts one of the program.
struct Chunk {
    Thunk thunk;
    Word bounds[2];
    int isLast;
    const Loop* loop;
};

void noteLastChunk(Chunk* chunk, const Chunk*, int isLast) {
    chunk->isLast = isLast;
}

int startChunk(int threadId, const Chunk* chunk) {
    const Loop& loop = *chunk->loop;
    const Header& header = headerOf(loop.pattern);
    const TaskScope inside(loop.tasks.context());
    Thunk* const thunk = allocateTask(header.place, threadId, header.flags, header.bytes, header.sharedBytes,
                                      loop.pattern->routine);
    void* const shared = thunk->shared;
    std::memcpy(thunk, loop.pattern, header.bytes + header.sharedBytes);
    thunk->shared = shared;
    for (const int end : {0, 1}) {
        *fromWord<Word*>(toWord(thunk) + loop.boundOffsets[end]) = chunk->bounds[end];
    }
    if (loop.duplicate != nullptr) {
        loop.duplicate(thunk, loop.pattern, chunk->isLast);
    }
    loop.tasks.start(taskOf(thunk), chunk->bounds[0]);
    return 0;
}

/// The runtime divides the loop. `c` is the pattern of the tasks, `d` the if clause, and `h` the nogroup
/// clause. `e` and `f` point to the bounds in the pattern, and `k` is the function that duplicates it.
template <typename... Modifier>
void divideLoop(Word (*divide)(STOPLINE_WORDS), STOPLINE_WORDS, Modifier... modifier) {
    const Loop loop{TaskLoop(*fromWord<Word*>(e), static_cast<int>(d) != 0),
                    fromWord<Thunk*>(c),
                    {e - c, f - c},
                    fromWord<decltype(Loop::duplicate)>(k)};
    const bool hasGroup = static_cast<int>(h) == 0;
    if (hasGroup) {
        openGroup();
    }
    auto* const chunk = fromWord<Chunk*>(
        callRuntime(STOPLINE_NEXT(__kmpc_omp_task_alloc), a, b, kTied, sizeof(Chunk), 0L, startChunk));
    *chunk = {chunk->thunk, {*fromWord<Word*>(e), *fromWord<Word*>(f)}, 0, &loop};
    callRuntime(divide, a, b, chunk, 0, &chunk->bounds[0], &chunk->bounds[1], g, 1, i, j, modifier...,
                noteLastChunk);
    enterTask(a, static_cast<int>(b), loop.pattern); // only its destructors run
    leaveTask(a, static_cast<int>(b), loop.pattern);
    if (hasGroup) {
        closeGroup();
    } else {
        loop.tasks.endWithoutGroup();
    }
}

} // namespace

Thunk* allocateTask(Word place, int, unsigned flags, std::size_t bytes, std::size_t sharedBytes,
                    Routine routine) {
    bytes = (bytes + sizeof(Word) - 1) / sizeof(Word) * sizeof(Word);
    Task& task = taskContext.member->create(sizeof(Header) + bytes + sharedBytes, run, (flags & kFinal) != 0);
    task.isUntied = (flags & kTied) == 0;
    Thunk* const thunk = thunkOf(task);
    headerOf(thunk) = {place, bytes, sharedBytes, flags, TaskSettings::current()};
    thunk->shared = sharedBytes != 0 ? reinterpret_cast<std::byte*>(thunk) + bytes : nullptr;
    thunk->routine = routine;
    thunk->part = 0;
    return thunk;
}

int startTask(Word, int threadId, Thunk* thunk) {
    TaskMember& member = *taskContext.member;
    if (&taskOf(thunk) == &member.runningTask()) {
        if (!member.follower().resubmit(bodyOf(threadId, thunk))) {
            runParts(threadId, thunk);
        }
    } else if (const std::optional<std::uint64_t> name = member.follower().beginCreation()) {
        member.follower().add(taskOf(thunk), *name);
        member.follower().endCreation(true);
    } else {
        member.start(taskOf(thunk), true);
    }
    return 0;
}

int startDependentTask(Word place, int threadId, Thunk* thunk, unsigned count, const Dependence* dependences,
                       unsigned moreCount, const Dependence* more) {
    addDependences(taskOf(thunk), {dependences, count}, {more, moreCount});
    return startTask(place, threadId, thunk);
}

void awaitDependences(Word, int, unsigned count, const Dependence* dependences, unsigned moreCount,
                      const Dependence* more) {
    if (taskContext.member->follower().wait()) {
        return;
    }
    Task& wait = taskContext.member->create(0, nullptr, false);
    addDependences(wait, {dependences, count}, {more, moreCount});
    taskContext.member->start(wait, false);
}

void enterTask(Word, int threadId, Thunk* thunk) {
    taskContext.member->enter(taskOf(thunk));
    deferredChildren.enterUndeferredTask();
    headerOf(thunk).context = openContext(threadId, thunk);
}

void leaveTask(Word, int threadId, Thunk* thunk) {
    destroy(threadId, thunk);
    callRuntime(STOPLINE_NEXT(__kmpc_omp_task_complete_if0), headerOf(thunk).place, threadId,
                headerOf(thunk).context);
    deferredChildren.leaveUndeferredTask();
    taskContext.member->leave();
}

void startLoop(STOPLINE_WORDS) {
    divideLoop(STOPLINE_NEXT(__kmpc_taskloop), STOPLINE_PASS);
}

void startLoopWithModifier(STOPLINE_WORDS, Word duplicate) {
    const Word modifier = std::exchange(k, duplicate);
    divideLoop(STOPLINE_NEXT(__kmpc_taskloop_5), STOPLINE_PASS, modifier);
}

void openGroup() {
    taskContext.member->openGroup();
}

void closeGroup() {
    taskContext.member->closeGroup();
}

int yield() {
    taskContext.member->yield();
    return 0;
}

} // namespace stopline::preload::llvm
