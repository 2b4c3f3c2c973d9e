// getrusage and times, which Fortran's cpu_time and many timers read. Only the data log records them.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/preload/logs/values/values.h"

#include <sys/resource.h>
#include <sys/times.h>

namespace stopline::preload {
namespace {

template <typename Times, typename Ask>
auto loggedTimes(const void* caller, Times* times, Ask ask) {
    constexpr auto kKind = static_cast<std::uint32_t>(trace::ValueKind::Processor);
    if (!valuesConcern(caller) || !replayLayer.concerns(Events::None)) {
        return ask();
    }
    const auto bytes = std::as_writable_bytes(std::span(times, times != nullptr ? 1 : 0));
    if (replayLayer.beginValue(kKind, bytes)) {
        return static_cast<decltype(ask())>(replayLayer.result());
    }
    const auto result = ask();
    replayLayer.endValue(kKind, result, bytes.first(result == -1 ? 0 : bytes.size()));
    return result;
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
