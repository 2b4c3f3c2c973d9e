#include "replay/protocol/host/signal_witness.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/proc_files.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <span>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// A batch system signals the processes of a job one after the other.
constexpr long kSenderNs = 100'000'000;
constexpr std::string_view kWitnessName = "signal-witness";

struct WitnessMessage {
    int question;
    int signal;
    int arrived;
};

/// The memory that /proc/PID/cmdline shows.
std::span<char> argumentArea() {
    const trace::ProcessStat stat = trace::statInFolder(process::kOwnFolder);
    const std::uintptr_t begin = stat.numberOrZero(trace::StatField::ArgumentsBegin);
    const std::uintptr_t end = stat.numberOrZero(trace::StatField::ArgumentsEnd);
    return begin < end ? std::span(reinterpret_cast<char*>(begin), end - begin) : std::span<char>();
}

bool takePending(int signal, long waitNs) {
    sigset_t one;
    sigemptyset(&one);
    sigaddset(&one, signal);
    const timespec limit{0, waitNs};
    return ::sigtimedwait(&one, nullptr, &limit) == signal;
}

/// SIGTSTP and SIGCONT each remove the other from the pending signals.
bool wasSuperseded(int signal) {
    sigset_t pending;
    ::sigpending(&pending);
    return (signal == SIGTSTP && sigismember(&pending, SIGCONT) == 1) ||
           (signal == SIGCONT && sigismember(&pending, SIGTSTP) == 1);
}

/// Runs after a fork of a process with threads, with all signals blocked.
[[noreturn]] void runWitness(int socket, std::span<char> arguments) {
    // A signal to all processes of the parent's name does not reach the launcher or the rank either.
    ::prctl(PR_SET_NAME, kWitnessName.data()); // NOLINT(bugprone-suspicious-stringview-data-usage): a literal
    std::ranges::fill(arguments, '\0');
    if (arguments.size() > kWitnessName.size()) {
        std::ranges::copy(kWitnessName, arguments.begin());
    }
    ::dup2(socket, STDIN_FILENO);
    process::closeDescriptorsFrom(1);
    std::array<std::int64_t, NSIG> mergesUntil{};
    WitnessMessage message{};
    while (::read(STDIN_FILENO, &message, sizeof message) == sizeof message) {
        // A standard signal that came twice in quick succession is pending only once.
        std::int64_t& until = mergesUntil[static_cast<std::size_t>(message.signal)];
        const bool explained = wasSuperseded(message.signal) || monotonicNs() < until;
        const bool taken = takePending(message.signal, explained ? 0 : kSenderNs);
        until = taken && message.signal < SIGRTMIN ? monotonicNs() + kSenderNs : until;
        message.arrived = taken || explained ? 1 : 0;
        ::send(STDIN_FILENO, &message, sizeof message, MSG_NOSIGNAL);
    }
    ::_exit(0);
}

} // namespace

SignalWitness::SignalWitness() {
    constexpr std::uint64_t kSpareTasks = 64; // near the limit of processes, the job comes first
    std::array<int, 2> ends{};
    if (process::freeTasks(kSpareTasks) < kSpareTasks ||
        ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        return;
    }
    m_socket = FileDescriptor(ends[0]);
    const timeval patience{2, 0};
    ::setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    const std::span<char> arguments = argumentArea();
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before);
    m_pid = ::fork();
    if (m_pid == 0) {
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        runWitness(ends[1], arguments);
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    ::close(ends[1]);
}

SignalWitness::~SignalWitness() {
    // The owner may have reaped it already, and then its pid is free.
    if (m_pid > 0 && ::waitpid(m_pid, nullptr, WNOHANG) == 0) {
        ::kill(m_pid, SIGKILL);
        ::waitpid(m_pid, nullptr, 0);
    }
}

std::optional<bool> SignalWitness::alsoReached(pid_t other, int signal) {
    WitnessMessage message{++m_questions, signal, 0};
    if (m_pid <= 0 || ::send(m_socket.get(), &message, sizeof message, MSG_NOSIGNAL) < 0) {
        return std::nullopt;
    }
    while (true) {
        const ssize_t got = ::recv(m_socket.get(), &message, sizeof message, 0);
        if (got == sizeof message && message.question == m_questions) {
            const pid_t group = ::getpgid(other);
            return message.arrived != 0 && (group < 0 || group == ::getpgrp());
        }
        if (got == 0 || (got < 0 && errno != EINTR)) {
            return std::nullopt;
        }
    }
}

} // namespace stopline::agent
