// Settings of the process, and names that libc chooses at random. A past process has other ones of its own.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/logs/values/process_id.h"
#include "tracelib/preload/rank/process/program_timers.h"

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

using namespace stopline::preload;

namespace {

int askSetting(const char* function, long argument, Call<> call, Filled filled = {}) {
    return static_cast<int>(InputCall(function).of(argument).run(call, filled));
}

/// A replay makes the call too, as far as it may, but gets the live result.
int changeSetting(const char* function, Call<> call, Filled filled = {}) {
    InputCall input(function);
    const long result = call();
    return static_cast<int>(input.run([result] { return result; }, filled));
}

id_t toRealOwner(__priority_which_t kind, id_t who) {
    return kind == PRIO_USER ? who : static_cast<id_t>(toRealPid(static_cast<pid_t>(who)));
}

} // namespace

STOPLINE_EXPORT pid_t getpgid(pid_t process) noexcept {
    return askSetting("getpgid", 0, [=] { return STOPLINE_NEXT(getpgid)(toRealPid(process)); });
}

STOPLINE_EXPORT pid_t getpgrp() noexcept {
    return getpgid(0);
}

STOPLINE_EXPORT int getpriority(__priority_which_t kind, id_t who) noexcept {
    return askSetting("getpriority", kind,
                      [=] { return STOPLINE_NEXT(getpriority)(kind, toRealOwner(kind, who)); });
}

STOPLINE_EXPORT int setpriority(__priority_which_t kind, id_t who, int priority) noexcept {
    return changeSetting("setpriority",
                         [=] { return STOPLINE_NEXT(setpriority)(kind, toRealOwner(kind, who), priority); });
}

STOPLINE_EXPORT int nice(int increment) noexcept {
    return changeSetting("nice", [=] { return STOPLINE_NEXT(nice)(increment); });
}

STOPLINE_EXPORT int getitimer(__itimer_which_t timer, itimerval* value) noexcept {
    return askSetting(
        "getitimer", timer, [=] { return STOPLINE_NEXT(getitimer)(timer, value); }, Filled::object(value));
}

STOPLINE_EXPORT int setitimer(__itimer_which_t timer, const itimerval* value, itimerval* old) noexcept {
    const auto call = [=] {
        const int result = STOPLINE_NEXT(setitimer)(timer, value, old);
        if (timer == ITIMER_REAL) {
            programTimers.noteAlarm();
        }
        return result;
    };
    // Profilers set the timer in their signal handlers, and do not ask for the old value.
    return old != nullptr ? changeSetting("setitimer", call, Filled::object(old)) : call();
}

STOPLINE_EXPORT int mlockall(int flags) noexcept {
    return changeSetting("mlockall", [=] { return STOPLINE_NEXT(mlockall)(flags); });
}

STOPLINE_EXPORT char* tmpnam(char name[L_tmpnam]) noexcept {
    static char own[L_tmpnam];
    char* result = name != nullptr ? name : own;
    const auto call = [result] { return STOPLINE_NEXT(tmpnam)(result) != nullptr ? 0 : -1; };
    return askSetting("tmpnam", 0, call, {result, L_tmpnam}) == 0 ? result : nullptr;
}

STOPLINE_EXPORT char* mktemp(char* pattern) noexcept {
    askSetting("mktemp", 0, [=] { return STOPLINE_NEXT(mktemp)(pattern) != nullptr ? 0 : -1; },
               {pattern, std::strlen(pattern)});
    return pattern;
}
