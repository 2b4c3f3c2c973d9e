// The tasks of programs from GCC.
#include "tracelib/preload/entry/libc/openmp_tasks.h"

#include <cstring>
#include <memory>

// NOLINTNEXTLINE(readability-identifier-naming)
extern "C" Word GOMP_taskgroup_reduction_register(STOPLINE_WORDS);

namespace stopline::preload::gnu {

namespace {

using Member = TaskTeam::Member;

constexpr unsigned kFinal = 1U << 1U;
constexpr unsigned kHasDependences = 1U << 3U;
constexpr unsigned kLoopMayDefer = 1U << 10U;
constexpr unsigned kLoopWithoutGroup = 1U << 11U;
constexpr unsigned kLoopReduces = 1U << 12U;

struct Payload {
    Body body;
    void* data;
    TaskSettings settings;
    Member* runner;
};

/// What the program passes for a task.
struct Pattern {
    Body body;
    void* data;
    Copy copy;
    std::size_t bytes;
    std::size_t alignment;
    unsigned flags;
};

Payload& payloadOf(Task& task) {
    return *static_cast<Payload*>(task.payload());
}

void runBody(const Payload* payload) {
    const Member::Scope inside(payload->runner);
    payload->settings.apply();
    payload->body(payload->data);
}

void run(Task& task) {
    payloadOf(task).runner = Member::current();
    callRuntime(STOPLINE_NEXT(GOMP_task), runBody, task.payload(), 0L, sizeof(Payload), alignof(Payload), 0L,
                task.isFinal ? kFinal : 0, 0L, 0L, 0L);
}

Task& create(const Pattern& pattern) {
    std::size_t room = pattern.bytes + pattern.alignment;
    Task& task = Member::current()->create(sizeof(Payload) + room, run, (pattern.flags & kFinal) != 0);
    void* data = &payloadOf(task) + 1;
    std::align(pattern.alignment, pattern.bytes, data, room);
    payloadOf(task) = {pattern.body, data, TaskSettings::current(), nullptr};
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
    const std::span<TaskAccess> accesses = Member::addAccesses(task, count);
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
    Member* member;
};

void startChunk(const Chunk* chunk) {
    const Member::Scope inside(chunk->member);
    Task& task = create(*chunk->pattern);
    std::memcpy(payloadOf(task).data, chunk->bounds, sizeof chunk->bounds);
    chunk->member->start(task, (chunk->pattern->flags & kLoopMayDefer) != 0);
}

/// The runtime divides the loop. The arguments from `g` on describe its iterations.
void divideLoop(Word (*divide)(STOPLINE_WORDS), STOPLINE_WORDS) {
    const Pattern pattern{fromWord<Body>(a),           fromWord<void*>(b),          fromWord<Copy>(c),
                          static_cast<std::size_t>(d), static_cast<std::size_t>(e), static_cast<unsigned>(f)};
    const bool hasGroup = (pattern.flags & kLoopWithoutGroup) == 0;
    if (hasGroup) {
        openGroup();
    }
    if ((pattern.flags & kLoopReduces) != 0) {
        callRuntime(STOPLINE_NEXT(GOMP_taskgroup_reduction_register), fromWord<const Word*>(b)[2]);
    }
    Chunk chunk{{}, &pattern, Member::current()};
    callRuntime(divide, startChunk, &chunk, 0L, sizeof chunk, alignof(Chunk),
                (pattern.flags & ~(kFinal | kLoopMayDefer | kLoopReduces)) | kLoopWithoutGroup, g, h, i, j,
                k);
    if (hasGroup) {
        closeGroup();
    }
}

} // namespace

void startTask(Body body, void* data, Copy copy, std::size_t bytes, std::size_t alignment, bool mayDefer,
               unsigned flags, const std::uintptr_t* dependences) {
    Task& task = create({body, data, copy, bytes, alignment, flags});
    if ((flags & kHasDependences) != 0) {
        addDependences(task, dependences);
    }
    Member::current()->start(task, mayDefer);
}

void startLoop(STOPLINE_WORDS) {
    divideLoop(STOPLINE_NEXT(GOMP_taskloop), STOPLINE_PASS);
}

void startUnsignedLoop(STOPLINE_WORDS) {
    divideLoop(STOPLINE_NEXT(GOMP_taskloop_ull), STOPLINE_PASS);
}

void awaitDependences(const std::uintptr_t* dependences) {
    Task& wait = Member::current()->create(0, nullptr, false);
    addDependences(wait, dependences);
    Member::current()->start(wait, false);
}

/// The runtime's own group holds the reductions.
void openGroup() {
    callRuntime(STOPLINE_NEXT(GOMP_taskgroup_start));
    Member::current()->openGroup();
}

void closeGroup() {
    Member::current()->closeGroup();
    callRuntime(STOPLINE_NEXT(GOMP_taskgroup_end));
}

} // namespace stopline::preload::gnu
