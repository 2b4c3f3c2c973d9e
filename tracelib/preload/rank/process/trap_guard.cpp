#include "tracelib/preload/rank/process/trap_guard.h"

#include "tracelib/preload/base/interpose.h"

namespace stopline::preload {

namespace {

constinit bool guardsTraps = false;

void onTrap(int number) {
    STOPLINE_NEXT(signal)(number, SIG_DFL);
    raise(number);
}

} // namespace

void catchTraps() {
    guardsTraps = true;
    struct sigaction action {};
    if (STOPLINE_NEXT(sigaction)(SIGTRAP, nullptr, &action) == 0 && action.sa_handler == SIG_DFL) {
        action.sa_handler = onTrap;
        STOPLINE_NEXT(sigaction)(SIGTRAP, &action, nullptr);
    }
}

bool restoreTrapGuard(int number, sighandler_t previous) {
    if (number == SIGTRAP && guardsTraps) {
        catchTraps();
    }
    return previous == onTrap;
}

} // namespace stopline::preload
