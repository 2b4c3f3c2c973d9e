#include "replay/model/describe/signals.h"

#include <QStringList>

#include <csignal>
#include <cstring>

namespace stopline {

QString signalName(int signal) {
    // In the order of their numbers. glibc has these names only since version 2.32.
    static const QStringList names =
        QStringLiteral("HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP "
                       "TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH POLL PWR SYS").split(u' ');
    static_assert(SIGBUS == 7 && SIGCHLD == 17 && SIGSYS == 31);
    return signal >= 1 && signal <= names.size() ? QStringLiteral("SIG") + names.at(signal - 1)
                                                 : QStringLiteral("signal %1").arg(signal);
}

int signalOfName(const QString& name) {
    for (int signal = 1; signal < SIGRTMIN; ++signal) {
        if (signalName(signal) == name) {
            return signal;
        }
    }
    return -1;
}

QString killedText(int signal) {
    return QStringLiteral("killed by %1 (%2)").arg(signalName(signal), QString::fromLocal8Bit(::strsignal(signal)));
}

QString endedWithJobText() {
    return QStringLiteral("ended with the job");
}

bool isOwnFault(int signal) {
    switch (signal) {
    case SIGSEGV:
    case SIGBUS:
    case SIGFPE:
    case SIGILL:
    case SIGABRT:
    case SIGTRAP:
    case SIGSYS:
    case SIGPIPE:
        return true;
    default:
        return false;
    }
}

} // namespace stopline
