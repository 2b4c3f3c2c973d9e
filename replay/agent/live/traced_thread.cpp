#include "replay/agent/live/traced_thread.h"

#include "gdbmi/base/processor/restoration.h"
#include "gdbmi/base/processor/thread_state.h"
#include "replay/protocol/host/agent_hold.h"
#include "tracelib/format/control/timeout_report.h"

#include <csignal>
#include <filesystem>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace stopline::agent {

std::vector<pid_t> threadsOf(pid_t process) {
    std::vector<pid_t> threads;
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc/" + std::to_string(process) + "/task", error), last;
         entry != last; entry.increment(error)) {
        threads.push_back(std::stoi(entry->path().filename()));
    }
    return threads;
}

bool TracedThread::request(__ptrace_request what, long data) const {
    return ::ptrace(what, m_thread, nullptr, data) == 0;
}

processor::Registers TracedThread::registers() const {
    processor::Registers now;
    return now.read(m_thread) ? now : processor::Registers();
}

bool TracedThread::setRegisters(processor::Registers registers) const {
    return registers.write(m_thread);
}

int TracedThread::awaitStop() const {
    constexpr std::int64_t kPatienceNs = 60'000'000'000;
    constexpr useconds_t kLongestLookUs = 4000;
    const std::int64_t end = monotonicNs() + kPatienceNs;
    for (useconds_t look = 50; monotonicNs() < end; look = std::min(2 * look, kLongestLookUs)) {
        siginfo_t info{};
        if (::waitid(P_PID, static_cast<id_t>(m_thread), &info, WSTOPPED | WNOHANG | __WALL) != 0) {
            return 0;
        }
        if (info.si_pid != 0) {
            return info.si_status;
        }
        ::usleep(look);
    }
    trace::reportTimeout("the stop of a traced thread");
    return 0;
}

std::uint64_t TracedThread::setMask(std::uint64_t blocked) const {
    std::uint64_t before = 0;
    ::ptrace(PTRACE_GETSIGMASK, m_thread, sizeof before, &before);
    ::ptrace(PTRACE_SETSIGMASK, m_thread, sizeof blocked, &blocked);
    return before;
}

bool TracedThread::runTo(int wanted, __ptrace_request how, int signal) const {
    while (request(how, std::exchange(signal, 0))) {
        const int stop = awaitStop();
        if (stop >> 8 == PTRACE_EVENT_EXIT) {
            request(PTRACE_CONT);
        }
        if (stop == wanted || (stop != SIGSTOP && stop >> 8 != PTRACE_EVENT_STOP)) {
            return stop == wanted;
        }
    }
    return false;
}

bool TracedThread::enterGroupStop(pid_t process, int undelivered) const {
    // The kernel queues a signal again, with its details, if the tracer has blocked it meanwhile.
    const std::uint64_t mask = setMask(~std::uint64_t{0});
    ::syscall(SYS_tgkill, process, m_thread, SIGSTOP);
    const bool stopped =
        runTo(SIGSTOP, PTRACE_CONT, undelivered) && request(PTRACE_CONT, SIGSTOP) && awaitStop() != 0;
    std::ignore = setMask(mask);
    return stopped;
}

std::optional<long> TracedThread::systemCall(processor::Word pc, long number,
                                             const std::array<processor::Word, 6>& arguments,
                                             int undelivered) const {
    const processor::Registers before = registers();
    const processor::VectorRegisters vectors = processor::readVectorRegisters(m_thread); // SVE loses them
    const std::uint64_t mask = setMask(~std::uint64_t{0});
    processor::Registers calling = before;
    processor::prepareSystemCall(calling, pc, number, arguments);
    // The thread stops at the call's entry, and at its exit.
    bool lives = setRegisters(calling) && runTo(SIGTRAP, PTRACE_SYSCALL, undelivered) &&
                 runTo(SIGTRAP, PTRACE_SYSCALL, 0);
    const long result = processor::systemCallResult(registers());
    // The kernel restarts an interrupted call of the program only after a stop of this kind.
    lives =
        lives && request(PTRACE_INTERRUPT) && request(PTRACE_CONT) && awaitStop() >> 8 == PTRACE_EVENT_STOP;
    setRegisters(before);
    std::ignore = processor::writeVectorRegisters(m_thread, vectors);
    std::ignore = setMask(mask);
    return lives ? std::optional(result) : std::nullopt;
}

bool TracedThread::stepOut() const {
    // A trap with SIGTRAP blocked would reset the handler of that signal.
    const std::uint64_t mask = setMask(~(std::uint64_t{1} << (SIGTRAP - 1)));
    bool lives = true;
    for (const processor::Registers entry = registers(); lives && !registers().hasReturnedSince(entry);) {
        lives = runTo(SIGTRAP, PTRACE_SINGLESTEP, 0);
    }
    std::ignore = setMask(mask);
    return lives;
}

} // namespace stopline::agent
