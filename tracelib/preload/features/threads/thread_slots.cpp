#include "tracelib/preload/features/threads/thread_slots.h"

#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/threads/atomic_patches.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <pthread.h>

namespace stopline::preload {

constinit ThreadSlots threadSlots{};

namespace {

// A thread's first allocation maps a malloc arena. If that races with the start of the next thread, the next
// stack lies elsewhere in each replay, and so does the thread pointer that names its thread. The workers of
// libomp allocate at once, so they can do that first. Any other thread might get an arena that it never
// needs.
bool allocatesAtOnce(ThreadSlots::Function function) {
    const LoadedModule module = moduleAt(toWord(reinterpret_cast<const void*>(function)));
    return module.path != nullptr && DynamicModule(module).find({"__kmpc_fork_call"}) != nullptr;
}

/// libomp's workers begin with the same calls.
[[gnu::noinline]] void takeArena(std::atomic<std::uint32_t>& needsArena) {
    const KeepErrno keep;
    if (pthread_attr_t attributes; pthread_getattr_np(pthread_self(), &attributes) == 0) {
        pthread_attr_destroy(&attributes);
    }
    needsArena = 0;
    futexWake(needsArena);
}

/// It gives up in the end, because gdb can hold the new thread alone.
void awaitArena(std::atomic<std::uint32_t>& needsArena) {
    constexpr int kMostRounds = 250;
    constexpr std::int64_t kRoundNs = 20'000'000;
    const KeepErrno keep;
    for (int round = 0; round < kMostRounds && needsArena != 0; ++round) {
        futexWait(needsArena, 1, kRoundNs);
    }
}

} // namespace

/// The slot of a thread that has ended is used again, and its stream goes on.
ThreadSlots::Slot* ThreadSlots::claim() {
    for (std::size_t tried = 1; tried < trace::kThreadSlots; ++tried) {
        Slot& slot = m_slots[1 + m_next++ % (trace::kThreadSlots - 1)];
        int tid = slot.tid.load();
        if ((tid == 0 || (tid > 0 && kernel(SYS_tgkill, kernel(SYS_getpid), tid, 0) == -ESRCH)) &&
            slot.tid.compare_exchange_strong(tid, kStarting)) {
            slot.cursor = {};
            return &slot;
        }
    }
    return nullptr;
}

/// Null for a thread whose steps are not logged.
ThreadSlots::Slot* ThreadSlots::assign(const void* caller) {
    if (!threadLog.isOpen()) {
        return claim();
    }
    if (!threadLog.servesProgram()) {
        return nullptr;
    }
    if (!rank.replays()) {
        Slot* slot = claim();
        const auto number = static_cast<std::uint8_t>(slot != nullptr ? slot - m_slots : 0);
        const std::uint64_t place[] = {threadLog.lengthOf(number),
                                       rank.dataControl->streams[trace::kCallStream].length.load()};
        if (ThreadOrder::log({ThreadStep::Kind::Spawned, number, siteOf(caller), 0}, place)) {
            if (slot != nullptr) {
                slot->cursor.word = place[0];
            }
            return slot;
        }
    }
    const std::optional<ThreadStep> step = threadOrder.expect(ThreadStep::Kind::Spawned, caller);
    if (!step) {
        return threadOrder.isLost() ? claim() : nullptr;
    }
    Slot& slot = m_slots[step->group];
    slot.cursor = {};
    slot.cursor.word = threadLog.read(stepCursor).value_or(0);
    slot.cursor.scanned = threadLog.read(stepCursor).value_or(0);
    if (step->group == 0) {
        return nullptr;
    }
    slot.tid = kStarting;
    return &slot;
}

int ThreadSlots::start(const void* caller, Function function, void* argument, Call<Function, void*> create) {
    Slot* slot = nullptr;
    const bool isPrivate = kindOfCode(caller) == CodeKind::Private;
    if (!isPrivate) {
        atomicPatches.beforeThread();
    }
    if (rank.mapPath[0] != '\0' && !isPrivate) {
        thread.slot = thread.slot == 0 && isMainThread() ? 1 : thread.slot;
        if (!threadLog.isActive() && rank.replays()) { // the calls so far have had no turns
            threadOrder.callsHaveReached(dataLog.replayer.calls());
        }
        threadLog.activate();
        slot = assign(caller);
    }
    if (slot == nullptr) {
        return static_cast<int>(create(function, argument));
    }
    slot->function = function;
    slot->argument = argument;
    slot->phase = workerRest.noteThread(caller);
    slot->needsArena = threadLog.isOpen() && allocatesAtOnce(function) ? 1 : 0;
    const auto error = static_cast<int>(create(run, slot));
    if (error != 0) {
        slot->tid = 0;
    } else {
        awaitArena(slot->needsArena);
    }
    return error;
}

void* ThreadSlots::run(void* slot) {
    auto& own = *static_cast<Slot*>(slot);
    stepCursor = own.cursor;
    threadPhase = own.phase;
    thread.slot = static_cast<std::uint16_t>(&own - threadSlots.m_slots + 1);
    own.tid = static_cast<int>(kernel(SYS_gettid));
    if (own.needsArena != 0) {
        takeArena(own.needsArena);
    }
    return own.function(own.argument); // a jump, so the thread's stack has no frame of ours
}

void ThreadSlots::forEachStarting(Call<unsigned, const StepCursor&> visit) const {
    for (unsigned number = 0; number < trace::kThreadSlots; ++number) {
        if (m_slots[number].tid.load() == kStarting) {
            visit(number, m_slots[number].cursor);
        }
    }
}

bool ThreadSlots::hasThread(int tid) const {
    return std::ranges::any_of(m_slots, [tid](const Slot& slot) { return slot.tid.load() == tid; });
}

} // namespace stopline::preload
