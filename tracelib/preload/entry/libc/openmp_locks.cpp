// The functions of libgomp and libomp that take locks. See ThreadOrder.
#include "tracelib/preload/base/second_wrapper.h"
#include "tracelib/preload/entry/libc/openmp_words.h"
#include "tracelib/preload/features/threads/ordered_code.h"
#include "tracelib/preload/features/threads/thread_order.h"

using namespace stopline::preload;

namespace {

using LockFunction = Word(Word, Word, Word, Word);
enum class LockUse : std::uint8_t { Set, Test };

Word takeOpenMpLock(const void* caller, Word object, const Word (&words)[4], LockUse use, LockFunction* take,
                    LockFunction* unset) {
    const auto call = [&words](LockFunction* function) {
        return function(words[0], words[1], words[2], words[3]);
    };
    if (!isOrdered(caller)) {
        return call(take);
    }
    int result = 0;
    const auto attempt = [&] {
        result = static_cast<int>(call(take));
        return use == LockUse::Test && result == 0 ? EBUSY : 0;
    };
    const auto wait = [&] {
        while (attempt() != 0) { // only a test tells the depth of a nested lock
            kernel(SYS_sched_yield);
        }
        return 0;
    };
    const bool failed = threadOrder.acquire({fromWord<void*>(object), caller, attempt, wait,
                                             [&] { return call(unset); }}) != 0;
    return failed ? 0 : result;
}

} // namespace

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
// clang-format off

#define STOPLINE_LOCK(name, object, use, unset)                                                              \
    STOPLINE_EXPORT Word name(Word a, Word b, Word c, Word d) {                                              \
        return takeOpenMpLock(__builtin_return_address(0), object, {a, b, c, d}, LockUse::use,               \
                              STOPLINE_NEXT(name), STOPLINE_NEXT(unset));                                    \
    }                                                                                                        \
    STOPLINE_SECOND_WRAPPER(second_##name, Word, (Word a, Word b, Word c, Word d), #name, #unset) {          \
        return takeOpenMpLock(__builtin_return_address(0), object, {a, b, c, d}, LockUse::use,               \
                              second_##name.next<LockFunction>(), second_##name.next<LockFunction>(1));      \
    }
#define STOPLINE_SECTION(start, end, object)                                                                 \
    extern "C" Word end(Word, Word, Word, Word);                                                             \
    STOPLINE_LOCK(start, object, Set, end)
#define STOPLINE_USER_LOCK(kind)                                                                             \
    STOPLINE_SECTION(omp_set_##kind, omp_unset_##kind, a)                                                    \
    STOPLINE_LOCK(omp_test_##kind, a, Test, omp_unset_##kind)

STOPLINE_SECTION(GOMP_critical_start, GOMP_critical_end, 0)
STOPLINE_SECTION(GOMP_critical_name_start, GOMP_critical_name_end, a)
STOPLINE_SECTION(GOMP_atomic_start, GOMP_atomic_end, 8)
STOPLINE_SECTION(__kmpc_critical, __kmpc_end_critical, c)
STOPLINE_LOCK(__kmpc_critical_with_hint, c, Set, __kmpc_end_critical)
STOPLINE_USER_LOCK(lock)
STOPLINE_USER_LOCK(nest_lock)
STOPLINE_USER_LOCK(lock_)
STOPLINE_USER_LOCK(nest_lock_)

// clang-format on
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
