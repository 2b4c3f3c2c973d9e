#include "replay/debugger/job/launch/signal_relay.h"

#include "gdbmi/base/process/threads.h"

#include <QCoreApplication>
#include <QPointer>
#include <QProcess>
#include <QSocketNotifier>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <unistd.h>

namespace stopline::replay {

namespace {

/// These concern Stopline's own children, files and terminal.
constexpr std::array kOwnSignals{SIGCHLD, SIGPIPE, SIGXFSZ, SIGTTIN, SIGTTOU};
constexpr std::array kEndRequests{SIGTERM, SIGHUP, SIGINT, SIGQUIT};
constexpr std::array kHarmlessSignals{SIGTSTP, SIGCONT, SIGURG, SIGWINCH};
constexpr std::array kFaultSignals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGTRAP, SIGSYS, SIGABRT};

bool isAmong(int signal, const auto& numbers) {
    return std::ranges::count(numbers, signal) > 0;
}

/// Read before main() changes any action.
const sigset_t kInheritedIgnored = []() noexcept {
    sigset_t ignored;
    sigemptyset(&ignored);
    for (int signal = 1; signal < NSIG; ++signal) {
        if (struct sigaction action{};
            ::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_IGN) {
            sigaddset(&ignored, signal);
        }
    }
    return ignored;
}();

struct CaughtSignal {
    int signal;
    int code;
};
std::array<int, 2> caughtSignals{-1, -1}; ///< a pipe from the handler to the event loop
bool jobsAreShielded = false;
bool launchersAreSeparate = false;
bool launcherIsHeld = false;

void catchSignal(int signal, siginfo_t* info, void*) {
    const int savedErrno = errno;
    if (isAmong(signal, kFaultSignals) && (info->si_code > 0 || info->si_pid == ::getpid())) {
        std::signal(signal, SIG_DFL); // Stopline's own fault
        std::raise(signal);
    } else {
        const CaughtSignal caught{signal, info->si_code};
        [[maybe_unused]] const ssize_t written = ::write(caughtSignals[1], &caught, sizeof caught);
    }
    errno = savedErrno;
}

/// The last one gets the signals. When a second job is gone, the first one gets them again.
QList<QPointer<QProcess>>& receivingLaunchers() {
    static QList<QPointer<QProcess>> launchers;
    launchers.removeAll(nullptr);
    return launchers;
}

/// 0 if no launcher runs.
pid_t receivingPid() {
    return receivingLaunchers().isEmpty() ? 0 : static_cast<pid_t>(receivingLaunchers().last()->processId());
}

bool endsJob(pid_t launcher, int signal) {
    if (launcher == 0) {
        return isAmong(signal, kEndRequests) && sigismember(&kInheritedIgnored, signal) == 0;
    }
    const process::ThreadStatus status(launcher);
    if (isAmong(signal, kHarmlessSignals) || status.ignores(signal)) {
        return false;
    }
    return isAmong(signal, kEndRequests) || (!status.catches(signal) && !status.blocks(signal));
}

/// Returns after SIGCONT.
void suspendStopline() {
    struct sigaction byDefault {};
    struct sigaction before {};
    byDefault.sa_handler = sigismember(&kInheritedIgnored, SIGTSTP) == 1 ? SIG_IGN : SIG_DFL;
    ::sigaction(SIGTSTP, &byDefault, &before);
    std::raise(SIGTSTP);
    ::sigaction(SIGTSTP, &before, nullptr);
}

} // namespace

SignalRelay& SignalRelay::start(Scope scope) {
    static auto* const relay = new SignalRelay(scope);
    return *relay;
}

void SignalRelay::setLauncher(QProcess& launcher) {
    receivingLaunchers() << &launcher;
}

void SignalRelay::shieldJobs() {
    jobsAreShielded = true;
}

void SignalRelay::separateLaunchers() {
    const int terminal = ::open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    launchersAreSeparate = terminal < 0 || ::tcgetpgrp(terminal) != ::getpgrp();
    if (terminal >= 0) {
        ::close(terminal);
    }
}

bool SignalRelay::separatesLaunchers() {
    return jobsAreShielded || launchersAreSeparate;
}

void SignalRelay::holdLauncher(bool held) {
    launcherIsHeld = held;
    if (const pid_t launcher = receivingPid(); launcher != 0) {
        ::kill(launcher, held ? SIGSTOP : SIGCONT);
    }
}

void SignalRelay::restoreInheritedActions() {
    for (int signal = 1; signal < NSIG; ++signal) {
        std::signal(signal, sigismember(&kInheritedIgnored, signal) == 1 ? SIG_IGN : SIG_DFL);
    }
}

SignalRelay::SignalRelay(Scope scope) : QObject(QCoreApplication::instance()) {
    if (::pipe2(caughtSignals.data(), O_CLOEXEC | O_NONBLOCK) != 0) {
        return;
    }
    auto* notifier = new QSocketNotifier(caughtSignals[0], QSocketNotifier::Read, this);
    connect(notifier, &QSocketNotifier::activated, this, &SignalRelay::readSignals);
    connect(&m_stopWatch, &QTimer::timeout, this, &SignalRelay::stopIfLauncherHas);
    struct sigaction action {};
    action.sa_sigaction = catchSignal;
    action.sa_flags = SA_SIGINFO | SA_RESTART;
    for (int signal = 1; signal < NSIG; ++signal) {
        const bool controlsStopline = isAmong(signal, kEndRequests) || isAmong(signal, kFaultSignals) ||
                                      (isAmong(signal, kHarmlessSignals) && signal != SIGURG);
        struct sigaction before {};
        // An ignored signal is passed on too: Open MPI's launcher handles SIGHUP even under nohup.
        if (!isAmong(signal, kOwnSignals) && (scope == Scope::All || !controlsStopline) &&
            ::sigaction(signal, nullptr, &before) == 0 &&
            (before.sa_handler == SIG_DFL || before.sa_handler == SIG_IGN)) {
            ::sigaction(signal, &action, nullptr);
        }
    }
}

void SignalRelay::readSignals() {
    CaughtSignal caught{};
    while (::read(caughtSignals[0], &caught, sizeof caught) == sizeof caught) {
        relay(caught.signal, caught.code == SI_KERNEL);
    }
}

void SignalRelay::relay(int signal, bool fromKernel) {
    constexpr int kStopLookMs = 20;
    constexpr int kStopPatienceMs = 2000;
    if (signal == SIGXCPU && fromKernel) {
        return; // the launcher has its own processor time
    }
    if (signal == m_reserved) {
        emit reservedSignalCame();
        return;
    }
    if (signal == SIGINT && jobsAreShielded) {
        emit interrupted(signal);
        return;
    }
    const pid_t launcher = receivingPid();
    if (endsJob(launcher, signal)) {
        emit interrupted(signal);
    }
    // The terminal always signals the whole group.
    if (!m_witness.alsoReached(launcher, signal).value_or(fromKernel && !separatesLaunchers()) &&
        launcher != 0 && !(signal == SIGCONT && launcherIsHeld)) {
        ::kill(launcher, signal);
    }
    if (signal == SIGCONT) {
        m_stopWatch.stop();
    } else if (signal == SIGTSTP && (fromKernel || launcher == 0)) {
        suspendStopline(); // Ctrl+Z returns to the shell with any launcher
    } else if (signal == SIGTSTP) {
        m_stopWatchEnd.setRemainingTime(kStopPatienceMs);
        m_stopWatch.start(kStopLookMs);
    }
}

void SignalRelay::stopIfLauncherHas() {
    readSignals();
    if (m_stopWatch.isActive() && process::ThreadStatus(receivingPid()).isStoppedBySignal()) {
        m_stopWatch.stop();
        suspendStopline();
    } else if (m_stopWatchEnd.hasExpired()) {
        m_stopWatch.stop();
    }
}

} // namespace stopline::replay
