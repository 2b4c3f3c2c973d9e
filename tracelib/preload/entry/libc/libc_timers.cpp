// The program's timers, except setitimer. See ProgramTimers.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/second_wrapper.h"
#include "tracelib/preload/features/checks/loop_exits.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/rank/process/program_timers.h"

#include <csignal>
#include <sys/timerfd.h>
#include <unistd.h>

using namespace stopline::preload;
using stopline::trace::TimerKind;

namespace {

/// 0 if the timer sends none.
int signalOfTimer(const sigevent* event) {
    if (event == nullptr) {
        return SIGALRM;
    }
    return event->sigev_notify == SIGEV_NONE || event->sigev_notify == SIGEV_THREAD ? 0 : event->sigev_signo;
}

std::uint64_t idOfTimer(timer_t timer) {
    return static_cast<std::uint64_t>(toWord(timer));
}

/// Before glibc 2.3.3 a timer was an index into a table of libc, and so can equal a newer timer's id.
std::uint64_t idOfOldTimer(int timer) {
    return std::uint64_t{1} << 32 | static_cast<std::uint32_t>(timer);
}

} // namespace

STOPLINE_EXPORT unsigned alarm(unsigned seconds) noexcept {
    return static_cast<unsigned>(InputCall("alarm").run([seconds] {
        const unsigned left = STOPLINE_NEXT(alarm)(seconds);
        programTimers.noteAlarm();
        return left;
    }));
}

STOPLINE_EXPORT useconds_t ualarm(useconds_t microseconds, useconds_t interval) noexcept {
    const useconds_t left = STOPLINE_NEXT(ualarm)(microseconds, interval);
    programTimers.noteAlarm();
    return left;
}

STOPLINE_EXPORT int timer_create(clockid_t clock, sigevent* event, timer_t* timer) noexcept {
    const int result = STOPLINE_NEXT(timer_create)(clock, event, timer);
    if (result == 0) {
        programTimers.noteCreated(idOfTimer(*timer), clock, signalOfTimer(event));
        if (event != nullptr && event->sigev_notify == SIGEV_THREAD) {
            LoopExits::noteUnseenWriter();
        }
    }
    return result;
}

STOPLINE_EXPORT int timer_delete(timer_t timer) noexcept {
    programTimers.noteDeleted(idOfTimer(timer)); // first, because another thread may get its id next
    return STOPLINE_NEXT(timer_delete)(timer);
}

// The kernel is asked for the time that is left, because a setting can be absolute.

STOPLINE_EXPORT int timer_settime(timer_t timer, int flags, const itimerspec* value,
                                  itimerspec* old) noexcept {
    const int result = STOPLINE_NEXT(timer_settime)(timer, flags, value, old);
    if (itimerspec left{}; result == 0 && ProgramTimers::areWatched() && timer_gettime(timer, &left) == 0) {
        programTimers.noteSetting(TimerKind::Posix, idOfTimer(timer), left);
    }
    return result;
}

STOPLINE_SECOND_WRAPPER(oldTimerCreate, int, (clockid_t clock, sigevent* event, int* timer), "timer_create") {
    const int result = oldTimerCreate.next<decltype(oldTimerCreateEntry)>()(clock, event, timer);
    if (result == 0) {
        programTimers.noteCreated(idOfOldTimer(*timer), clock, signalOfTimer(event));
    }
    return result;
}

STOPLINE_SECOND_WRAPPER(oldTimerDelete, int, (int timer), "timer_delete") {
    programTimers.noteDeleted(idOfOldTimer(timer));
    return oldTimerDelete.next<decltype(oldTimerDeleteEntry)>()(timer);
}

STOPLINE_SECOND_WRAPPER(oldTimerSet, int, (int timer, int flags, const itimerspec* value, itimerspec* old),
                        "timer_settime", "timer_gettime") {
    const int result = oldTimerSet.next<decltype(oldTimerSetEntry)>()(timer, flags, value, old);
    if (itimerspec left{}; result == 0 && ProgramTimers::areWatched() &&
                           oldTimerSet.next<int(int, itimerspec*)>(1)(timer, &left) == 0) {
        programTimers.noteSetting(TimerKind::Posix, idOfOldTimer(timer), left);
    }
    return result;
}

STOPLINE_EXPORT int timerfd_settime(int fd, int flags, const itimerspec* value, itimerspec* old) noexcept {
    const int result = STOPLINE_NEXT(timerfd_settime)(fd, flags, value, old);
    if (itimerspec left{}; result == 0 && ProgramTimers::areWatched() && !thread.inLibrary &&
                           kernel(SYS_timerfd_gettime, fd, &left) == 0) {
        programTimers.noteSetting(TimerKind::Descriptor, static_cast<std::uint64_t>(fd), left);
    }
    return result;
}
