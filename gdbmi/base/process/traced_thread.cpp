#include "gdbmi/base/process/traced_thread.h"

#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/processor/restoration.h"
#include "gdbmi/base/processor/thread_state.h"
#include "tracelib/format/control/timeout_report.h"

#include <algorithm>
#include <cerrno>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>
#include <utility>

namespace stopline::process {

namespace {

using Event = WaitStatus::Event;

static_assert(int(Event::Fork) == PTRACE_EVENT_FORK && int(Event::Clone) == PTRACE_EVENT_CLONE &&
              int(Event::Exec) == PTRACE_EVENT_EXEC && int(Event::Exit) == PTRACE_EVENT_EXIT &&
              int(Event::Seccomp) == PTRACE_EVENT_SECCOMP && int(Event::Stop) == PTRACE_EVENT_STOP);
static_assert(RequestResult::kSetUserWord == PTRACE_POKEUSER);

constexpr std::uint64_t kAllSignals = ~std::uint64_t{0};

std::uintptr_t addressOf(const void* object) {
    return reinterpret_cast<std::uintptr_t>(object);
}

std::uintptr_t bitsOf(const TraceOptions& options) {
    const std::pair<bool, std::uintptr_t> table[] = {
        {options.clones, PTRACE_O_TRACECLONE},
        {options.forks, PTRACE_O_TRACEFORK},
        {options.vforks, PTRACE_O_TRACEVFORK},
        {options.execs, PTRACE_O_TRACEEXEC},
        {options.exits, PTRACE_O_TRACEEXIT},
        {options.seccompCalls, PTRACE_O_TRACESECCOMP},
        {options.marksSystemCalls, PTRACE_O_TRACESYSGOOD},
        {options.diesWithTracer, PTRACE_O_EXITKILL},
    };
    std::uintptr_t bits = 0;
    for (const auto& [isSet, bit] : table) {
        bits |= isSet ? bit : 0;
    }
    return bits;
}

int requestFor(TracedThread::Until until) {
    switch (until) {
    case TracedThread::Until::SystemCall:
        return PTRACE_SYSCALL;
    case TracedThread::Until::NextInstruction:
        return PTRACE_SINGLESTEP;
    case TracedThread::Until::Signal:
        break;
    }
    return PTRACE_CONT;
}

} // namespace

RequestResult TracedThread::request(int what, std::uintptr_t address, std::uintptr_t data) const {
    // Unlike libc's function, the system call stores the result of a PEEK, so -1 always means a failure.
    const bool isDone = ::syscall(SYS_ptrace, long{what}, long{m_thread}, address, data) >= 0;
    return {.request = what, .thread = m_thread, .error = isDone ? 0 : errno};
}

bool TracedThread::letParentTrace() {
    return bool(TracedThread(0).request(PTRACE_TRACEME, 0, 0));
}

RequestResult TracedThread::seize(const TraceOptions& options) const {
    return request(PTRACE_SEIZE, 0, bitsOf(options));
}

RequestResult TracedThread::interrupt() const {
    return request(PTRACE_INTERRUPT, 0, 0);
}

RequestResult TracedThread::resume(Until until, int signal) const {
    return request(requestFor(until), 0, std::uintptr_t(signal));
}

RequestResult TracedThread::stayInGroupStop() const {
    return request(PTRACE_LISTEN, 0, 0);
}

RequestResult TracedThread::passOn(WaitStatus stop) const {
    return stop.isGroupStop() ? stayInGroupStop() : resume(Until::Signal, stop.undeliveredSignal());
}

RequestResult TracedThread::detach(int signal) const {
    return request(PTRACE_DETACH, 0, std::uintptr_t(signal));
}

RequestResult TracedThread::readRegisters(processor::Registers& registers) const {
    return {.request = PTRACE_GETREGSET, .thread = m_thread, .error = registers.read(m_thread) ? 0 : errno};
}

RequestResult TracedThread::setRegisters(const processor::Registers& registers) const {
    return {.request = PTRACE_SETREGSET, .thread = m_thread, .error = registers.write(m_thread) ? 0 : errno};
}

processor::Registers TracedThread::registers() const {
    processor::Registers now;
    return readRegisters(now) ? now : processor::Registers();
}

RequestResult TracedThread::readRegisterSet(int set, void* bytes, std::size_t& size) const {
    iovec buffer{bytes, size};
    const RequestResult result = request(PTRACE_GETREGSET, std::uintptr_t(set), addressOf(&buffer));
    size = buffer.iov_len;
    return result;
}

RequestResult TracedThread::setRegisterSet(int set, const void* bytes, std::size_t size) const {
    iovec buffer{const_cast<void*>(bytes), size};
    return request(PTRACE_SETREGSET, std::uintptr_t(set), addressOf(&buffer));
}

RequestResult TracedThread::readUserWord(std::size_t offset, processor::Word& value) const {
    return request(PTRACE_PEEKUSER, offset, addressOf(&value));
}

RequestResult TracedThread::setUserWord(std::size_t offset, processor::Word value) const {
    return request(PTRACE_POKEUSER, offset, value);
}

RequestResult TracedThread::writeWord(processor::Word address, processor::Word value) const {
    return request(PTRACE_POKETEXT, address, value);
}

std::uint64_t TracedThread::blockedSignals() const {
    std::uint64_t mask = 0;
    std::ignore = request(PTRACE_GETSIGMASK, sizeof mask, addressOf(&mask));
    return mask;
}

RequestResult TracedThread::setBlockedSignals(std::uint64_t mask) const {
    return request(PTRACE_SETSIGMASK, sizeof mask, addressOf(&mask));
}

std::uint64_t TracedThread::exchangeBlockedSignals(std::uint64_t mask) const {
    const std::uint64_t before = blockedSignals();
    setBlockedSignals(mask);
    return before;
}

RequestResult TracedThread::readSignalInfo(siginfo_t& info) const {
    return request(PTRACE_GETSIGINFO, 0, addressOf(&info));
}

RequestResult TracedThread::readPendingSignals(std::span<siginfo_t> pending) const {
    const __ptrace_peeksiginfo_args range{0, 0, static_cast<std::int32_t>(pending.size())};
    return request(PTRACE_PEEKSIGINFO, addressOf(&range), addressOf(pending.data()));
}

pid_t TracedThread::newTask() const {
    unsigned long task = 0;
    std::ignore = request(PTRACE_GETEVENTMSG, 0, addressOf(&task));
    return static_cast<pid_t>(task);
}

WaitStatus TracedThread::awaitStatus() const {
    int status = 0;
    while (::waitpid(m_thread, &status, __WALL) < 0 && errno == EINTR) {
    }
    return WaitStatus(status);
}

TracedThread::Awaited TracedThread::pollStop() const {
    siginfo_t info{};
    if (::waitid(P_PID, static_cast<id_t>(m_thread), &info, WSTOPPED | WNOHANG | __WALL) != 0) {
        return {};
    }
    if (info.si_pid == 0) {
        return {.stop = std::nullopt, .isLate = true};
    }
    return {.stop = WaitStatus(W_STOPCODE(info.si_status))}; // si_status has the event above the signal
}

std::optional<WaitStatus> TracedThread::awaitStop() const {
    constexpr useconds_t kLongestLookUs = 4000;
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    for (useconds_t look = 50; std::chrono::steady_clock::now() < deadline;
         look = std::min(2 * look, kLongestLookUs)) {
        if (const Awaited now = pollStop(); !now.isLate) {
            return now.stop;
        }
        ::usleep(look);
    }
    trace::reportTimeout("the stop of a traced thread");
    return std::nullopt;
}

TracedThread::Awaited TracedThread::awaitStopUntil(std::chrono::steady_clock::time_point deadline) const {
    constexpr useconds_t kLookUs = 200;
    while (true) {
        const Awaited now = pollStop();
        if (!now.isLate) {
            return now;
        }
        ::usleep(kLookUs);
        if (std::chrono::steady_clock::now() >= deadline) {
            return now;
        }
    }
}

bool TracedThread::runTo(int wanted, Until until, int signal) const {
    while (resume(until, std::exchange(signal, 0))) {
        const std::optional<WaitStatus> stop = awaitStop();
        if (!stop) {
            return false;
        }
        if (*stop == WaitStatus::ofStop(wanted)) {
            return true;
        }
        if (stop->event() == Event::Exit) {
            resume();
        }
        if (*stop != WaitStatus::ofStop(SIGSTOP) && stop->event() != Event::Stop) {
            return false;
        }
    }
    return false;
}

bool TracedThread::enterGroupStop(pid_t process, int undelivered) const {
    // The kernel queues a signal again, with its details, if the tracer has blocked it meanwhile.
    const std::uint64_t mask = exchangeBlockedSignals(kAllSignals);
    signalThread(process, m_thread, SIGSTOP);
    const bool stopped =
        runTo(SIGSTOP, Until::Signal, undelivered) && resume(Until::Signal, SIGSTOP) && awaitStop();
    setBlockedSignals(mask);
    return stopped;
}

std::optional<long> TracedThread::systemCall(processor::Word pc, long number,
                                             const std::array<processor::Word, 6>& arguments,
                                             int undelivered) const {
    const processor::Registers before = registers();
    const processor::VectorRegisters vectors = processor::readVectorRegisters(m_thread); // SVE loses them
    const std::uint64_t mask = exchangeBlockedSignals(kAllSignals);
    processor::Registers calling = before;
    processor::prepareSystemCall(calling, pc, number, arguments);
    // The thread stops at the call's entry, and at its exit.
    const bool hasCalled = setRegisters(calling) && runTo(SIGTRAP, Until::SystemCall, undelivered) &&
                           runTo(SIGTRAP, Until::SystemCall, 0);
    const long result = processor::systemCallResult(registers());
    // The kernel restarts an interrupted call of the program only after a stop of this kind.
    const std::optional<WaitStatus> stop = hasCalled && interrupt() && resume() ? awaitStop() : std::nullopt;
    setRegisters(before);
    std::ignore = processor::writeVectorRegisters(m_thread, vectors);
    setBlockedSignals(mask);
    return stop && stop->event() == Event::Stop ? std::optional(result) : std::nullopt;
}

bool TracedThread::stepOut() const {
    // A trap with SIGTRAP blocked would reset the handler of that signal.
    const std::uint64_t mask = exchangeBlockedSignals(~signalBit(SIGTRAP));
    bool lives = true;
    for (const processor::Registers entry = registers(); lives && !registers().hasReturnedSince(entry);) {
        lives = runTo(SIGTRAP, Until::NextInstruction, 0);
    }
    setBlockedSignals(mask);
    return lives;
}

std::vector<pid_t> seizeAllThreads(pid_t process, const TraceOptions& options) {
    std::vector<pid_t> seized;
    for (bool found = true; std::exchange(found, false);) { // a thread may start another before it is seized
        for (const pid_t thread : threadsOf(process)) {
            if (std::ranges::count(seized, thread) == 0 && TracedThread(thread).seize(options)) {
                seized.push_back(thread);
                found = true;
            }
        }
    }
    return seized;
}

} // namespace stopline::process
