// The threads share one sequence of rand() and random(), under a lock that libc takes by itself.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/features/threads/worker_rest.h"

#include <cstdlib>

using namespace stopline::preload;

namespace {

/// For each thread, so that a Monte Carlo loop does not fill the log.
constexpr std::uint32_t kMostOrderedDraws = 4'000'000;
__thread std::uint32_t orderedDraws __attribute__((tls_model("initial-exec")));

template <typename Number>
Number drawInOrder(const void* caller, Number (*draw)()) {
    if (orderedDraws == kMostOrderedDraws || !isOrdered(caller) || !InputCall::logHas(LogRevision::Draws) ||
        !workerRest.othersMayWork()) {
        return draw();
    }
    ++orderedDraws;
    return static_cast<Number>(threadOrder.share(caller, [draw] { return draw(); }));
}

} // namespace

STOPLINE_EXPORT int rand() {
    return drawInOrder<int>(__builtin_return_address(0), STOPLINE_NEXT(rand));
}

STOPLINE_EXPORT long random() {
    return drawInOrder<long>(__builtin_return_address(0), STOPLINE_NEXT(random));
}
