#include "tracelib/preload/entry/stages/program_values.h"

#include "tracelib/preload/entry/stages/replay_layer.h"

#include <cstring>

namespace stopline::preload {

static constinit bool valueIsLogged = false; ///< the present value goes into the data log too

bool replayValue(trace::ValueKind kind, std::int64_t& value, std::span<std::byte> bytes) {
    valueIsLogged = replayLayer.concerns(Events::None);
    if (!valueIsLogged || !replayLayer.beginValue(static_cast<std::uint32_t>(kind), bytes, value)) {
        return rank.replays();
    }
    const std::int64_t system = std::exchange(value, static_cast<std::int64_t>(replayLayer.result()));
    if (isClock(kind)) {
        noteReplayedClock(kind, value, system);
    }
    return true;
}

void logValue(trace::ValueKind kind, std::int64_t value, std::span<const std::byte> bytes) {
    noteValue(kind, value, bytes.data());
    if (valueIsLogged) {
        replayLayer.endValue(static_cast<std::uint32_t>(kind), value, bytes);
    }
}

ssize_t randomBytes(void* buffer, std::size_t length,
                    ssize_t (*ask)(void* context, void* buffer, std::size_t length), void* context) {
    ssize_t got = 0;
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
