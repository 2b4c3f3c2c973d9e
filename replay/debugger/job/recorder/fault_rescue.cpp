#include "replay/debugger/job/recorder/fault_rescue.h"

#include <QCoreApplication>
#include <QEventLoop>
#include <QTimer>

#include <array>
#include <csignal>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::replay {

namespace {

constexpr std::array kRescuedSignals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};

FaultRescue::Abandon abandonRecording;
std::array<struct sigaction, NSIG> actionsBeforeRescue{};

/// Returns if there is no job to serve.
void serveJobAfterFault(int signal) {
    // The interrupted code may hold a lock that the event loop needs. SIGALRM then ends the process.
    constexpr unsigned kPatienceSeconds = 30;
    struct sigaction relaysAlarm {};
    ::sigaction(SIGALRM, nullptr, &relaysAlarm);
    std::signal(SIGALRM, SIG_DFL);
    ::alarm(kPatienceSeconds);
    if (abandonRecording(signal)) {
        QEventLoop loop;
        QTimer::singleShot(0, &loop, [&relaysAlarm] {
            ::alarm(0);
            ::sigaction(SIGALRM, &relaysAlarm, nullptr);
        });
        loop.exec();
    }
}

void onRecorderFault(int signal, siginfo_t* info, void* context) {
    constexpr int kMostFaults = 4; // timers of the abandoned work can still fire
    static int faults = 0;
    const struct sigaction& before = actionsBeforeRescue.at(std::size_t(signal));
    const pid_t self = ::getpid();
    if (info->si_code <= 0 && info->si_pid != self && (before.sa_flags & SA_SIGINFO) != 0) {
        before.sa_sigaction(signal, info, context); // meant for the launcher
        return;
    }
    if (::syscall(SYS_gettid) != self) {
        QMetaObject::invokeMethod(
            QCoreApplication::instance(), [signal] { std::raise(signal); }, Qt::QueuedConnection);
        while (true) {
            ::pause();
        }
    }
    if (++faults <= kMostFaults) {
        serveJobAfterFault(signal);
    }
    std::signal(signal, SIG_DFL);
    std::raise(signal);
}

} // namespace

FaultRescue::FaultRescue(Abandon abandon) {
    abandonRecording = std::move(abandon);
    struct sigaction action {};
    action.sa_sigaction = onRecorderFault;
    action.sa_flags = SA_SIGINFO | SA_RESTART | SA_NODEFER;
    for (const int signal : kRescuedSignals) {
        ::sigaction(signal, &action, &actionsBeforeRescue.at(std::size_t(signal)));
    }
}

FaultRescue::~FaultRescue() {
    for (const int signal : kRescuedSignals) {
        ::sigaction(signal, &actionsBeforeRescue.at(std::size_t(signal)), nullptr);
    }
    abandonRecording = nullptr;
}

} // namespace stopline::replay
