// The functions of libgomp and libomp that hand out work. See ThreadOrder.
#include "tracelib/preload/entry/libc/openmp_words.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/serial_team.h"
#include "tracelib/preload/features/threads/thread_order.h"

using namespace stopline::preload;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
// clang-format off

#define STOPLINE_SHARED_AFTER(name, isReady)                                                               \
    STOPLINE_EXPORT Word name(STOPLINE_WORDS) {                                                              \
        const auto call = [&] { return STOPLINE_NEXT(name)(STOPLINE_PASS); };                                \
        return isOrdered(__builtin_return_address(0)) && (isReady) ? threadOrder.share(__builtin_return_address(0), call) \
                                                        : call();                                            \
    }
#define STOPLINE_SHARED(name) STOPLINE_SHARED_AFTER(name, true)

extern "C" Word GOMP_ordered_start(STOPLINE_WORDS);
static bool isLibgomp() {
    return kindOfCode(reinterpret_cast<void*>(STOPLINE_NEXT(GOMP_ordered_start))) != CodeKind::OpenMp;
}
/// The next chunk of an ordered loop waits for the earlier ones, which it must not do with the others' lock.
/// In libgomp, that wait can be made beforehand.
static bool awaitOrderedChunks() {
    if (isLibgomp()) {
        reinterpret_cast<void (*)()>(toWord(STOPLINE_NEXT(GOMP_ordered_start)))();
    }
    return true;
}

#define STOPLINE_LOOP(kind) STOPLINE_SHARED(GOMP_loop_##kind) STOPLINE_SHARED(GOMP_loop_ull_##kind)
#define STOPLINE_SCHEDULE(schedule) STOPLINE_LOOP(schedule##_start) STOPLINE_LOOP(schedule##_next)
#define STOPLINE_ORDERED_SCHEDULE(schedule)                                                                  \
    STOPLINE_SCHEDULE(schedule)                                                                              \
    STOPLINE_SCHEDULE(nonmonotonic_##schedule)                                                               \
    STOPLINE_LOOP(doacross_##schedule##_start)                                                               \
    STOPLINE_LOOP(ordered_##schedule##_start)                                                                \
    STOPLINE_SHARED_AFTER(GOMP_loop_ordered_##schedule##_next, awaitOrderedChunks())                         \
    STOPLINE_SHARED_AFTER(GOMP_loop_ull_ordered_##schedule##_next, awaitOrderedChunks())

STOPLINE_ORDERED_SCHEDULE(dynamic)
STOPLINE_ORDERED_SCHEDULE(guided)
STOPLINE_ORDERED_SCHEDULE(runtime)
STOPLINE_SCHEDULE(maybe_nonmonotonic_runtime)
STOPLINE_LOOP(start)
STOPLINE_LOOP(ordered_start)
STOPLINE_LOOP(doacross_start)
STOPLINE_SHARED(GOMP_sections_start)
STOPLINE_SHARED(GOMP_sections2_start)
STOPLINE_SHARED(GOMP_sections_next)
STOPLINE_SHARED(GOMP_single_start)

#define STOPLINE_DISPATCH(type) STOPLINE_SHARED(__kmpc_dispatch_init_##type) STOPLINE_SHARED(__kmpc_dispatch_next_##type)
STOPLINE_DISPATCH(4)
STOPLINE_DISPATCH(4u)
STOPLINE_DISPATCH(8)
STOPLINE_DISPATCH(8u)
STOPLINE_SHARED(__kmpc_single)

STOPLINE_EXPORT Word GOMP_single_copy_start() {
    const auto call = [] { return STOPLINE_NEXT(GOMP_single_copy_start)(); };
    return SerialTeam::isEnabled()                                ? SerialTeam::meetUnlessFirst(call)
           : isOrdered(__builtin_return_address(0)) && isLibgomp() ? threadOrder.elect(__builtin_return_address(0), call)
                                                                  : call();
}

// clang-format on
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
