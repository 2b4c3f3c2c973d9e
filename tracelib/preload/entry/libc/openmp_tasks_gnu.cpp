// The tasks of programs from GCC.
#include "tracelib/preload/entry/libc/openmp_tasks.h"

#include <cstring>
#include <memory>

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" Word GOMP_taskgroup_reduction_register(STOPLINE_WORDS);

namespace stopline::preload::gnu {

namespace {

struct Payload {
    TaskBody body;
    TaskSettings settings;
    TaskContext context;
    TaskBegin begin;
};

Payload& payloadOf(Task& task) {
    return *static_cast<Payload*>(task.payload());
}

void runBody(const Payload* payload) {
    const TaskScope inside(payload->context);
    payload->settings.apply();
    TaskFrame::call(payload->begin, payload->body);
}

void run(Task& task, const TaskBegin& begin) {
    payloadOf(task).context = contextInTask(task.isFinal);
    payloadOf(task).begin = begin;
    callRuntime(STOPLINE_NEXT(GOMP_task), runBody, task.payload(), 0L, sizeof(Payload), alignof(Payload), 0L,
                task.isFinal ? kFinal : 0, 0L, 0L, 0L);
}

Task& create(const Pattern& pattern) {
    std::size_t room = pattern.bytes + pattern.alignment;
    Task& task = taskContext.member->create(sizeof(Payload) + room, run, (pattern.flags & kFinal) != 0);
    void* data = &payloadOf(task) + 1;
    std::align(pattern.alignment, pattern.bytes, data, room);
    payloadOf(task) = {
        {data, pattern.bytes, toWord(pattern.body), {toWord(data)}}, TaskSettings::current(), {}, {}};
    if (pattern.copy != nullptr) {
        pattern.copy(data, pattern.data);
    } else if (pattern.bytes != 0) {
        std::memcpy(data, pattern.data, pattern.bytes);
    }
    return task;
}

/// The short list has the number of all items and that of the writers. The long one has 0, all, the writers,
/// the mutually exclusive ones and the readers; its remaining items point to an address and a kind.
void addDependences(Task& task, const std::uintptr_t* list) {
    constexpr std::uintptr_t kReads = 1;
    const bool isLong = list[0] == 0;
    const std::size_t count = list[isLong ? 1 : 0];
    if (count == 0) { // an empty iterator
        return;
    }
    const std::size_t writers = isLong ? list[2] + list[3] : list[1];
    const std::size_t plain = isLong ? writers + list[4] : count;
    const std::uintptr_t* const items = list + (isLong ? 5 : 2);
    const std::span<TaskAccess> accesses = TaskMember::addAccesses(task, count);
    for (std::size_t at = 0; at < count; ++at) {
        const auto* object = fromWord<const std::uintptr_t*>(toWord(items[at]));
        accesses[at].address = at < plain ? items[at] : object[0];
        accesses[at].writes = at < plain ? at < writers : object[1] != kReads;
    }
}

/// The data of a loop's task begin with its bounds.
struct Chunk {
    Word bounds[2];
    const Pattern* pattern;
    const TaskLoop* loop;
};

void startChunk(const Chunk* chunk) {
    const TaskScope inside(chunk->loop->context());
    Task& task = create(*chunk->pattern);
    std::memcpy(payloadOf(task).body.data, chunk->bounds, sizeof chunk->bounds);
    chunk->loop->start(task, chunk->bounds[0]);
}

/// The runtime divides the loop. The arguments from `g` on describe its iterations.
void divideLoop(Word (*divide)(STOPLINE_WORDS), STOPLINE_WORDS) {
    const Pattern pattern = Pattern::of(a, b, c, d, e, f);
    const TaskLoop loop(i, (pattern.flags & kLoopMayDefer) != 0);
    const bool hasGroup = (pattern.flags & kLoopWithoutGroup) == 0;
    if (hasGroup) {
        openGroup();
    }
    if ((pattern.flags & kLoopReduces) != 0) {
        callRuntime(STOPLINE_NEXT(GOMP_taskgroup_reduction_register), fromWord<const Word*>(b)[2]);
    }
    Chunk chunk{{}, &pattern, &loop};
    callRuntime(divide, startChunk, &chunk, 0L, sizeof chunk, alignof(Chunk),
                (pattern.flags & ~(kFinal | kLoopMayDefer | kLoopReduces)) | kLoopWithoutGroup, g, h, i, j,
                k);
    if (hasGroup) {
        closeGroup();
    } else {
        loop.endWithoutGroup();
    }
}

} // namespace

void startTask(const Pattern& pattern, bool mayDefer, const std::uintptr_t* dependences) {
    TaskMember& member = *taskContext.member;
    const std::optional<std::uint64_t> name = member.follower().beginCreation();
    Task& task = create(pattern);
    if ((pattern.flags & kHasDependences) != 0) {
        addDependences(task, dependences);
    }
    if (name) {
        member.follower().add(task, *name);
        member.follower().endCreation(mayDefer);
    } else {
        member.start(task, mayDefer);
    }
}

void startLoop(STOPLINE_WORDS) {
    divideLoop(STOPLINE_NEXT(GOMP_taskloop), STOPLINE_PASS);
}

void startUnsignedLoop(STOPLINE_WORDS) {
    divideLoop(STOPLINE_NEXT(GOMP_taskloop_ull), STOPLINE_PASS);
}

void awaitDependences(const std::uintptr_t* dependences) {
    if (taskContext.member->follower().wait()) {
        return;
    }
    Task& wait = taskContext.member->create(0, nullptr, false);
    addDependences(wait, dependences);
    taskContext.member->start(wait, false);
}

/// The runtime's own group holds the reductions.
void openGroup() {
    callRuntime(STOPLINE_NEXT(GOMP_taskgroup_start));
    taskContext.member->openGroup();
}

void closeGroup() {
    taskContext.member->closeGroup();
    callRuntime(STOPLINE_NEXT(GOMP_taskgroup_end));
}

} // namespace stopline::preload::gnu
