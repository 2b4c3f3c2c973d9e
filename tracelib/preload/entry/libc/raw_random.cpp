// syscall(), by which programs that were built for a glibc before 2.25 get random bytes. Conda's Python is
// one of them.
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/entry/libc/library_load.h"
#include "tracelib/preload/entry/stages/program_values.h"
#include "tracelib/preload/logs/values/values.h"

#include <cerrno>
#include <dlfcn.h>

namespace stopline::preload {

namespace {

/// Whether these bytes are noted. A marker precedes the first of them. Logs up to release 0.2.0 have neither,
/// and a replay that asked such a log for the bytes would depart from it.
bool notesRawRandom() {
    constexpr ssize_t kMarker = -2;
    static constinit bool decided = false;
    static constinit bool noted = false;
    if (std::exchange(decided, true)) {
        return noted;
    }
    trace::ValueReader given = valueLog.following.fromStart;
    noted = given.kind() == trace::ValueKind::None;
    for (; !noted && given.kind() != trace::ValueKind::None; given.next()) {
        noted = given.kind() == trace::ValueKind::Random && given.value() == kMarker;
    }
    if (noted) {
        const int savedErrno = errno;
        randomBytes(nullptr, 0, [](void*, std::size_t) { return kMarker; });
        errno = savedErrno;
    }
    return noted;
}

long systemCallWithoutLibc(long number, long a, long b, long c, long d, long e, long f) {
    constexpr long kMostErrno = 4095;
    const long result = stoplineSystemCall(number, a, b, c, d, e, f);
    if (result < 0 && result >= -kMostErrno) {
        errno = int(-result);
        return -1;
    }
    return result;
}

} // namespace

extern "C" {

__attribute__((used)) constinit decltype(&systemCallWithoutLibc) stoplineNextSystemCall =
    systemCallWithoutLibc;

__attribute__((used)) long stoplineRawRandom(long number, void* buffer, std::size_t length, long flags) {
    const auto ask = [number, flags](void* to, std::size_t bytes) {
        return stoplineNextSystemCall(number, toWord(to), toWord(bytes), flags, 0, 0, 0);
    };
    const bool noted = readingsConcern(__builtin_return_address(0)) && (!isMainThread() || notesRawRandom());
    return noted ? randomBytes(buffer, length, ask) : ask(buffer, length);
}
}

void findSystemCall() {
    if (void* next = ownSymbol(RTLD_NEXT, "syscall")) {
        stoplineNextSystemCall = reinterpret_cast<decltype(stoplineNextSystemCall)>(next);
    }
}

} // namespace stopline::preload
