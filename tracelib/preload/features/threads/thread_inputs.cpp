#include "tracelib/preload/features/threads/thread_inputs.h"

#include "tracelib/preload/features/threads/atomic_order.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/worker_rest.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/log_reading.h"

namespace stopline::preload {

namespace {

__thread bool lastSleepWasExtra __attribute__((tls_model("initial-exec")));

/// Finds the wanted step among those that the replay may have left out, and waits for its time. `cursor` is
/// then at its operands.
template <typename Wanted>
std::optional<ThreadStep> takeLooseStep(StepCursor& cursor, ThreadStep::Kind lastPassed, Wanted isWanted,
                                        bool stopsAtAtomics = false) {
    constexpr int kMostPassed = 10'000;
    cursor = stepCursor;
    for (int passed = 0; passed < kMostPassed && !threadOrder.isLost(); ++passed) {
        const std::optional<ThreadStep> step = threadLog.next(cursor, stopsAtAtomics);
        if (step && isWanted(*step, cursor)) {
            // A sleep that comes too early is a further one.
            return threadOrder.followCalls(cursor.calls) || step->kind != ThreadStep::Kind::Slept
                       ? step
                       : std::nullopt;
        }
        if (!step || step->kind < ThreadStep::Kind::Slept || step->kind > lastPassed) {
            break;
        }
        cursor.word += step->operands();
    }
    return std::nullopt;
}

} // namespace

bool logThreadValue(std::uint8_t kind, std::int64_t value, std::span<const std::byte> bytes) {
    const StepScope scope;
    if (rank.replays()) {
        return false;
    }
    threadLog.put({ThreadStep::Kind::Value, kind, 0, static_cast<std::uint32_t>(bytes.size())});
    threadLog.put(static_cast<std::uint64_t>(value));
    threadLog.put(bytes);
    return true;
}

bool replayThreadValue(std::uint8_t kind, std::int64_t& value, std::span<std::byte> bytes) {
    StepCursor cursor{};
    const auto step = takeLooseStep(cursor, ThreadStep::Kind::Slept, [&](ThreadStep one, const StepCursor&) {
        return one.kind == ThreadStep::Kind::Value && one.group == kind && one.number <= bytes.size();
    });
    if (!step) {
        return false;
    }
    value = static_cast<std::int64_t>(threadLog.read(cursor).value_or(0));
    for (std::size_t at = 0; at < step->number; at += 8) {
        const std::uint64_t word = threadLog.read(cursor).value_or(0);
        std::memcpy(bytes.data() + at, &word, std::min<std::size_t>(8, step->number - at));
    }
    stepCursor = cursor;
    return true;
}

void beginReplayedSleep(const void* caller) {
    threadOrder.setWaiting(lastSleepWasExtra);
    StepCursor cursor = stepCursor;
    if (const std::optional<ThreadStep> step = threadLog.next(cursor, atomicOrder.isFollowed());
        step && step->kind == ThreadStep::Kind::Slept && step->site == siteOf(caller)) {
        WorkerRest::beginSleep(cursor.calls);
    }
}

void keepPace(const void* caller) {
    WorkerRest::endSleep();
    if (std::exchange(lastSleepWasExtra, false)) {
        threadOrder.setWaiting(false);
    }
    const ThreadStep slept{ThreadStep::Kind::Slept, 0, siteOf(caller), 0};
    if (kindOfCode(caller) > CodeKind::Interpreter || ThreadOrder::log(slept)) {
        return;
    }
    const auto isThisSleep = [&](ThreadStep one, const StepCursor&) {
        return one.kind == slept.kind && one.site == slept.site;
    };
    if (StepCursor cursor{}; takeLooseStep(cursor, slept.kind, isThisSleep, atomicOrder.isFollowed())) {
        stepCursor = cursor;
    } else {
        threadOrder.noteExtraPoll();
        lastSleepWasExtra = true;
    }
}

void logThreadInput(std::uint64_t position) {
    ThreadOrder::log({ThreadStep::Kind::Input}, {&position, 1});
}

std::optional<std::uint64_t> replayThreadInput(std::uint64_t key) {
    StepCursor cursor{};
    std::uint64_t position = 0;
    const auto step = takeLooseStep(cursor, ThreadStep::Kind::Input, [&](ThreadStep one, StepCursor at) {
        if (one.kind != ThreadStep::Kind::Input) {
            return false;
        }
        position = threadLog.read(at).value_or(0);
        const LogReading reading;
        const trace::InputRecord* record = dataLog.replayer.inputAt(position);
        return record != nullptr && record->key == key;
    });
    if (!step) {
        return std::nullopt;
    }
    cursor.word += step->operands();
    const LogReading reading;
    logUse.heldInput = position + 1;
    stepCursor = cursor;
    return position;
}

} // namespace stopline::preload
