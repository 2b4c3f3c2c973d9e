// getrusage and times, which Fortran's cpu_time and many timers read. The value log and the data log record
// them.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/stages/program_values.h"
#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/logs/data/varied_replay.h"
#include "tracelib/preload/logs/values/usage_values.h"

#include <sys/resource.h>
#include <sys/times.h>

namespace stopline::preload {
namespace {

int varyTimes(rusage* usage, int result) {
    if (usage == nullptr) {
        return result;
    }
    for (timeval* time : {&usage->ru_utime, &usage->ru_stime}) {
        const std::int64_t us = time->tv_usec + variedReplay.advanceClocks() / 1000;
        *time = {time->tv_sec + us / 1'000'000, us % 1'000'000};
    }
    for (long* count : {&usage->ru_maxrss, &usage->ru_minflt, &usage->ru_majflt, &usage->ru_inblock,
                        &usage->ru_oublock, &usage->ru_nvcsw, &usage->ru_nivcsw}) {
        *count += variedReplay.variesProcess() ? *count + 1 : 0;
    }
    return result;
}

clock_t varyTimes(tms* times, clock_t result) {
    constexpr std::int64_t kNsPerTick = 10'000'000;
    if (times != nullptr) {
        times->tms_utime += variedReplay.advanceClocks() / kNsPerTick;
        times->tms_stime += variedReplay.advanceClocks() / kNsPerTick;
    }
    return result + variedReplay.advanceClocks() / kNsPerTick;
}

template <typename Times, typename Ask>
auto loggedTimes(const void* caller, Times* times, Ask ask) {
    constexpr auto kKind = static_cast<std::uint32_t>(trace::ValueKind::Processor);
    using Result = decltype(ask());
    InputCall::countCall();
    if (!readingsConcern(caller)) {
        return ask();
    }
    const auto bytes = std::as_writable_bytes(std::span(times, times != nullptr ? 1 : 0));
    const auto askOrFollow = [&] {
        std::int64_t result = ask();
        if (result != -1 && isMainThread()) {
            exchangeUsage(result, bytes);
        }
        return result;
    };
    if (isMainThread() && !replayLayer.concerns(Events::None)) {
        return static_cast<Result>(askOrFollow());
    }
    const ValueRoute route = isMainThread() ? replayLayer.beginValue(kKind, bytes) : ValueRoute::Thread;
    if (route == ValueRoute::Replayed) {
        const auto logged = static_cast<Result>(replayLayer.result());
        return variedReplay.varies() ? varyTimes(times, logged) : logged;
    }
    std::int64_t result = askOrFollow();
    const std::size_t used = result == -1 ? 0 : bytes.size();
    if (route == ValueRoute::Thread) {
        exchangeThreadValue(kKind, result, bytes, used);
    } else {
        replayLayer.endValue(kKind, result, bytes.first(used));
    }
    return static_cast<Result>(result);
}

} // namespace
} // namespace stopline::preload

using namespace stopline::preload;

STOPLINE_EXPORT int getrusage(int who, rusage* usage) noexcept {
    return loggedTimes(__builtin_return_address(0), usage,
                       [&] { return STOPLINE_NEXT(getrusage)(who, usage); });
}

STOPLINE_EXPORT clock_t times(tms* buffer) noexcept {
    return loggedTimes(__builtin_return_address(0), buffer, [&] { return STOPLINE_NEXT(times)(buffer); });
}
