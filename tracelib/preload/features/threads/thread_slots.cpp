#include "tracelib/preload/features/threads/thread_slots.h"

#include "tracelib/preload/features/threads/atomic_patches.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>

namespace stopline::preload {

constinit ThreadSlots threadSlots{};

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
    return step->group != 0 ? &slot : nullptr;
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
    const auto error = static_cast<int>(create(run, slot));
    if (error != 0) {
        slot->tid = 0;
    }
    return error;
}

void* ThreadSlots::run(void* slot) {
    auto& own = *static_cast<Slot*>(slot);
    stepCursor = own.cursor;
    threadPhase = own.phase;
    thread.slot = static_cast<std::uint16_t>(&own - threadSlots.m_slots + 1);
    own.tid = static_cast<int>(kernel(SYS_gettid));
    return own.function(own.argument); // a jump, so the thread's stack has no frame of ours
}

bool ThreadSlots::hasThread(int tid) const {
    return std::ranges::any_of(m_slots, [tid](const Slot& slot) { return slot.tid.load() == tid; });
}

} // namespace stopline::preload
