// The functions of libgomp and libomp that hand out work. See ThreadOrder.
#include "tracelib/preload/entry/libc/openmp_words.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_inputs.h"
#include "tracelib/preload/logs/data/data_log.h"

using namespace stopline::preload;

// NOLINTBEGIN(readability-identifier-naming)
extern "C" Word GOMP_ordered_start(STOPLINE_WORDS);
extern "C" int omp_get_level();
// NOLINTEND(readability-identifier-naming)

namespace {

/// While libomp serves a request of GCC's code: its caller, until libomp has asked itself for the chunk.
__thread const void* gnuCaller __attribute__((tls_model("initial-exec")));
/// In a replay, a bit for each level of regions: libomp has ended the thread's loop earlier than it did live.
__thread std::uint32_t endedLoops __attribute__((tls_model("initial-exec")));

enum class GnuRequest : std::uint8_t { First, Next, NextOrdered };

Word shareGnuWork(const void* caller, GnuRequest request, Call<> call) {
    if (!isOrdered(caller)) {
        return call();
    }
    const auto awaitEarlierChunks = STOPLINE_NEXT(GOMP_ordered_start);
    if (kindOfCode(reinterpret_cast<void*>(awaitEarlierChunks)) != CodeKind::OpenMp) {
        if (request == GnuRequest::NextOrdered) { // libgomp's only wait for the program, so it is made first
            fromWord<void (*)()>(toWord(awaitEarlierChunks))();
        }
        return threadOrder.share(caller, call);
    }
    if (!InputCall::logHas(LogRevision::ObservedTasks)) {
        return threadOrder.share(caller, call);
    }
    // libomp may wait, and then comes to shareChunk().
    gnuCaller = caller;
    const Word result = call();
    if (std::exchange(gnuCaller, nullptr) != nullptr && request != GnuRequest::First && rank.replays()) {
        dataLog.replayer.noteDoubt(stopline::trace::kIncomplete, 0,
                                   "runs GCC's loops on an OpenMP runtime that hides their chunks; link "
                                   "it with libgomp, or use --serial-threads");
    }
    return result;
}

std::uint32_t bitOfLevel() {
    return 1U << static_cast<unsigned>(STOPLINE_NEXT(omp_get_level)()) % 32;
}

/// libomp's threads steal chunks, and what they get depends on who has begun the loop. The beginning may wait
/// and so has no exact turn. The log therefore has the chunk too, and it prevails in a replay.
template <typename Number>
int shareChunk(const void* caller, Call<> call, int* isLast, Number* lower, Number* upper, Number* stride) {
    constexpr std::uint8_t kChunkValue = 0xfd; // no trace::ValueKind
    caller = gnuCaller != nullptr ? std::exchange(gnuCaller, nullptr) : caller;
    if (!isOrdered(caller)) {
        return static_cast<int>(call());
    }
    const int wasLast = isLast != nullptr ? *isLast : 0;
    const bool hasEnded = endedLoops != 0 && (endedLoops & bitOfLevel()) != 0;
    const bool hasChunk = threadOrder.share(caller, [&] { return hasEnded ? 0 : call(); }) != 0;
    endedLoops &= hasEnded ? ~bitOfLevel() : ~0U;
    enum Outcome : std::uint8_t { None, Chunk, LastChunk };
    std::int64_t outcome = None;
    if (hasChunk) {
        outcome = isLast != nullptr && *isLast != 0 ? LastChunk : Chunk;
    }
    Number chunk[] = {hasChunk ? *lower : 0, hasChunk ? *upper : 0,
                      hasChunk && stride != nullptr ? *stride : 1};
    std::size_t used = 0;
    if (hasChunk) {
        used = chunk[2] == 1 ? 2 : 3;
    }
    if (!exchangeThreadValue(kChunkValue, outcome, std::as_writable_bytes(std::span(chunk)),
                             used * sizeof(Number))) {
        return hasChunk;
    }
    if (outcome == None) {
        for (bool more = hasChunk; more;) { // the runtime has to see the end of the loop
            more = call() != 0;
        }
        if (hasChunk && isLast != nullptr) {
            *isLast = wasLast;
        }
        return 0;
    }
    endedLoops |= hasChunk ? 0 : bitOfLevel();
    *lower = chunk[0];
    *upper = chunk[1];
    if (stride != nullptr) {
        *stride = chunk[2];
    }
    if (isLast != nullptr) {
        *isLast = outcome == LastChunk;
    }
    return 1;
}

} // namespace

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming, bugprone-macro-parentheses)
// clang-format off

#define STOPLINE_SHARED(name, how)                                                                           \
    STOPLINE_EXPORT Word name(STOPLINE_WORDS) {                                                              \
        const auto call = [&] { return STOPLINE_NEXT(name)(STOPLINE_PASS); };                                \
        return isOrdered(__builtin_return_address(0)) ? threadOrder.how(__builtin_return_address(0), call) : call(); \
    }
#define STOPLINE_GNU(name, request)                                                                          \
    STOPLINE_EXPORT Word name(STOPLINE_WORDS) {                                                              \
        return shareGnuWork(__builtin_return_address(0), GnuRequest::request,                                \
                            [&] { return STOPLINE_NEXT(name)(STOPLINE_PASS); });                             \
    }
#define STOPLINE_LOOP(kind, request) STOPLINE_GNU(GOMP_loop_##kind, request) STOPLINE_GNU(GOMP_loop_ull_##kind, request)
#define STOPLINE_SCHEDULE(schedule) STOPLINE_LOOP(schedule##_start, First) STOPLINE_LOOP(schedule##_next, Next)
#define STOPLINE_ORDERED_SCHEDULE(schedule)                                                                  \
    STOPLINE_SCHEDULE(schedule)                                                                              \
    STOPLINE_SCHEDULE(nonmonotonic_##schedule)                                                               \
    STOPLINE_LOOP(doacross_##schedule##_start, First)                                                        \
    STOPLINE_LOOP(ordered_##schedule##_start, First)                                                         \
    STOPLINE_LOOP(ordered_##schedule##_next, NextOrdered)

STOPLINE_ORDERED_SCHEDULE(dynamic)
STOPLINE_ORDERED_SCHEDULE(guided)
STOPLINE_ORDERED_SCHEDULE(runtime)
STOPLINE_SCHEDULE(maybe_nonmonotonic_runtime)
STOPLINE_LOOP(start, First)
STOPLINE_LOOP(ordered_start, First)
STOPLINE_LOOP(doacross_start, First)
STOPLINE_GNU(GOMP_sections_start, First)
STOPLINE_GNU(GOMP_sections2_start, First)
STOPLINE_GNU(GOMP_sections_next, Next)
STOPLINE_SHARED(GOMP_single_start, share)

// A thread that is several loops ahead waits at the beginning of the next one.
#define STOPLINE_DISPATCH(type, Number)                                                                      \
    STOPLINE_SHARED(__kmpc_dispatch_init_##type, shareWaiting)                                               \
    STOPLINE_EXPORT int __kmpc_dispatch_next_##type(Word place, int threadId, int* isLast, Number* lower,    \
                                                    Number* upper, Number* stride) {                         \
        const auto call = [&] {                                                                              \
            return STOPLINE_NEXT(__kmpc_dispatch_next_##type)(place, threadId, isLast, lower, upper, stride); \
        };                                                                                                   \
        return shareChunk(__builtin_return_address(0), call, isLast, lower, upper, stride);                  \
    }
STOPLINE_DISPATCH(4, std::int32_t)
STOPLINE_DISPATCH(4u, std::int32_t)
STOPLINE_DISPATCH(8, std::int64_t)
STOPLINE_DISPATCH(8u, std::int64_t)
STOPLINE_SHARED(__kmpc_single, share)

// clang-format on
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming, bugprone-macro-parentheses)
