#include "tracelib/preload/entry/stages/program_values.h"

#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/logs/data/varied_replay.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <cstring>

namespace stopline::preload {

static constinit ValueRoute valueRoute = ValueRoute::None; ///< of the main thread's present value

bool threadValuesConcernHere() {
    return threadLog.servesThread() && !isMainThread() && thread.depth == 0 && !thread.inCall &&
           !thread.inInput;
}

bool readingsConcern(const void* caller) {
    if (!threadLog.isActive()) [[likely]] {
        return valuesConcern(caller);
    }
    const CodeKind kind = thread.depth == 0 ? kindOfCode(caller) : CodeKind::Private;
    return valuesConcern(caller) ||
           (kind != CodeKind::Private && !thread.inLibrary && threadValuesConcernHere());
}

bool awaitsInterpreter(const void* caller) {
    return threadLog.isActive() && python.present && kindOfCode(caller) == CodeKind::Interpreter &&
           !python.isLockedByThread();
}

std::int64_t threadValueOf(trace::ValueKind kind, std::int64_t system) {
    std::int64_t value = isClock(kind) ? toProgramClock(kind, system) : system;
    if (exchangeThreadValue(static_cast<std::uint8_t>(kind), value) && isClock(kind)) {
        value = variedReplay.reading(kind, value);
        noteReplayedClock(kind, value, system);
    }
    return value;
}

bool replayValue(trace::ValueKind kind, std::int64_t& value, std::span<std::byte> bytes) {
    const std::int64_t system = value;
    valueRoute = replayLayer.concerns(Events::None)
                     ? replayLayer.beginValue(static_cast<std::uint32_t>(kind), bytes, value)
                     : ValueRoute::None;
    if (valueRoute == ValueRoute::Replayed) {
        value = static_cast<std::int64_t>(replayLayer.result());
    } else if (valueRoute != ValueRoute::Thread || !rank.replays()) {
        return rank.replays();
    } else if (!replayThreadValue(static_cast<std::uint8_t>(kind), value, bytes)) {
        if (isClock(kind)) {
            value = toProgramClock(kind, system);
        } else if (bytes.empty()) {
            value = system;
        } else {
            value = kernel(SYS_getrandom, bytes.data(), bytes.size(), 0);
        }
        return true;
    }
    if (kind != trace::ValueKind::Pid) { // getpid() also changes those that are not logged
        value = variedReplay.reading(kind, value, bytes);
    }
    if (isClock(kind)) {
        noteReplayedClock(kind, value, system);
    }
    return true;
}

void logValue(trace::ValueKind kind, std::int64_t value, std::span<const std::byte> bytes) {
    noteValue(kind, value, bytes.data());
    if (valueRoute == ValueRoute::Call) {
        replayLayer.endValue(static_cast<std::uint32_t>(kind), value, bytes);
    } else if (valueRoute == ValueRoute::Thread) {
        logThreadValue(static_cast<std::uint8_t>(kind), value, bytes);
    }
}

ssize_t randomBytes(void* buffer, std::size_t length,
                    ssize_t (*ask)(void* context, void* buffer, std::size_t length), void* context) {
    ssize_t got = 0;
    if (!isMainThread()) {
        got = ask(context, buffer, length);
        if (got > 0 && static_cast<std::size_t>(got) <= trace::kMaxRandomBytes) {
            exchangeThreadValue(static_cast<std::uint8_t>(trace::ValueKind::Random), got,
                                {static_cast<std::byte*>(buffer), length}, static_cast<std::size_t>(got));
        }
        return got;
    }
    const StepScope scope;
    valueLog.busy = true;
    if (replayValue(trace::ValueKind::Random, got, {static_cast<std::byte*>(buffer), length})) {
        valueLog.busy = false;
        return got;
    }
    if (isGiven(trace::ValueKind::Random) &&
        valueLog.following.log.value() <= static_cast<std::int64_t>(length)) {
        const std::byte* bytes = valueLog.following.log.bytes();
        got = static_cast<ssize_t>(takeGiven());
        if (got > 0) {
            std::memcpy(buffer, bytes, static_cast<std::size_t>(got));
        }
    } else {
        got = ask(context, buffer, length);
    }
    logValue(trace::ValueKind::Random, got,
             {static_cast<const std::byte*>(buffer), got > 0 ? static_cast<std::size_t>(got) : 0});
    valueLog.busy = false;
    return got;
}

} // namespace stopline::preload
