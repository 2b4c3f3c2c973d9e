#include "replay/seeker/mechanisms/probe/tracee.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>
#include <utility>

namespace stopline::seek {

namespace {

using process::TracedThread;
using process::WaitStatus;
using Until = TracedThread::Until;

constexpr process::TraceOptions kTraceOptions{
    .clones = true, .exits = true, .marksSystemCalls = true, .diesWithTracer = true};
constexpr WaitStatus kInterrupted = WaitStatus::ofInterrupt();
constexpr WaitStatus kTrapped = WaitStatus::ofStop(SIGTRAP);

void restartThread(Until until, int thread, int signal = 0) {
    std::ignore = requireIfAlive(TracedThread(thread).resume(until, signal));
}

void askToStop(int thread) {
    std::ignore = requireIfAlive(TracedThread(thread).interrupt());
}

/// The kernel refuses to attach to a thread that is ours already, and to one that has exited.
bool isOursOrDead(int thread) {
    const process::ThreadStatus status(thread);
    return status.hasEnded() || status.tracer() == ::syscall(SYS_gettid);
}

bool stoppedByPatch(int thread) {
    siginfo_t info{};
    require(TracedThread(thread).readSignalInfo(info));
    return info.si_code == SI_KERNEL;
}

/// The stopped thread has trapped or faulted, but an interrupt was reported first.
bool hasPendingTrap(int thread) {
    std::array<siginfo_t, 16> pending{};
    return requireIfAlive(TracedThread(thread).readPendingSignals(pending)) &&
           std::ranges::any_of(pending, [](const siginfo_t& one) {
               return one.si_code > 0 && (one.si_signo == SIGTRAP || one.si_signo == SIGSEGV ||
                                          one.si_signo == SIGBUS || one.si_signo == SIGFPE);
           });
}

bool isWrite(const Trigger& trigger) {
    return trigger.kind == Trigger::Kind::Write;
}

bool isFatal(int signal, const Registers& registers) {
    if (signal == SIGSYS) { // the filter of a past process has caught a system call
        return registers.systemCall() == SYS_tgkill && registers.argument(2) == SIGABRT;
    }
    return signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGILL || signal == SIGABRT;
}

std::vector<Trigger> takeWrites(int thread, const std::vector<Trigger>& triggers) {
    std::vector<Trigger> written;
    const unsigned status = std::ranges::any_of(triggers, isWrite) ? takeDebugStatus(thread) : 0;
    for (std::size_t i = 0; i < triggers.size(); ++i) {
        if ((status >> i & 1) != 0 && isWrite(triggers[i])) {
            written.push_back(triggers[i]);
        }
    }
    return written;
}

} // namespace

Tracee::Tracee(int pid, FilterWriter writeFilter, std::function<void()> tick)
    : m_pid(pid), m_tick(std::move(tick)), m_memory(pid),
      m_filter(m_memory, m_patches, std::move(writeFilter)) {
    if (const process::RequestResult seized = TracedThread(pid).seize(kTraceOptions); !succeeds(seized)) {
        ::kill(pid, SIGKILL);
        throwTraceError(seized);
    }
}

Tracee::~Tracee() {
    if (m_gone) {
        return;
    }
    ::kill(m_pid, SIGKILL);
    std::ignore = succeeds(TracedThread(m_pid).resume()); // a stop at its exit outlasts the signal
    int status = 0;
    for (int thread = 0; (thread = ::waitpid(-m_pid, &status, __WALL)) > 0 || errno == EINTR;) {
        if (thread > 0 && WIFSTOPPED(status)) {
            std::ignore = succeeds(TracedThread(thread).resume());
        }
    }
}

// The kernel's list has new threads, but can lack others while one exits.
std::set<int> Tracee::allThreads() const {
    const std::vector<int> others = otherThreads();
    std::set<int> threads(others.begin(), others.end());
    threads.insert(m_followed);
    const std::vector<pid_t> listed = process::threadsOf(m_pid);
    threads.insert(listed.begin(), listed.end());
    return threads;
}

void Tracee::adoptThreads() {
    for (const int thread : allThreads()) {
        if (thread != m_followed) {
            const process::RequestResult seized = TracedThread(thread).seize(kTraceOptions);
            if (!succeeds(seized) && !isOursOrDead(thread)) {
                throwTraceError(seized);
            }
            m_threads[thread];
        }
    }
}

std::vector<int> Tracee::otherThreads() const {
    std::vector<int> threads;
    std::ranges::transform(m_threads, std::back_inserter(threads), [](const auto& one) { return one.first; });
    return threads;
}

void Tracee::serveOtherThreads() {
    int status = 0;
    for (int thread = 0; (thread = ::waitpid(-m_pid, &status, __WALL | WNOHANG)) > 0;) {
        m_threadStops.emplace_back(thread, WaitStatus(status));
    }
    for (const auto& [thread, stop] : std::exchange(m_threadStops, {})) {
        if (thread != m_followed && onThreadStop(thread, stop)) {
            ++m_unreportedTraps;
        }
    }
}

std::optional<Registers> Tracee::stopOther(int thread) {
    interrupt(thread);
    Registers own{};
    return requireIfAlive(TracedThread(thread).readRegisters(own)) ? std::optional(own) : std::nullopt;
}

std::optional<Registers> Tracee::sample(int thread) {
    return thread == m_followed || m_threads.contains(thread) ? stopOther(thread) : std::nullopt;
}

bool Tracee::isStuck(int thread) const {
    return std::ranges::count(m_ended, thread, &std::pair<int, Trap::Kind>::first) != 0;
}

bool Tracee::hasThread(Address pointer) {
    return m_registers.threadPointer() == pointer || std::ranges::any_of(otherThreads(), [&](int thread) {
               const std::optional<Registers> own = stopOther(thread);
               return own && own->threadPointer() == pointer;
           });
}

bool Tracee::hasCrashed(Address pointer) const {
    return std::ranges::any_of(m_ended, [pointer](const auto& one) {
        Registers own{};
        return one.second == Trap::Kind::Failure &&
               requireIfAlive(TracedThread(one.first).readRegisters(own)) && own.threadPointer() == pointer;
    });
}

bool Tracee::awaitSuccessor() {
    if (!followsWorker() || !m_exiting || m_registers.systemCall() != SYS_exit) {
        return false;
    }
    restartThread(Until::Signal, std::exchange(m_followed, m_pid));
    m_hardware = m_threads[m_pid];
    m_threads.erase(m_pid);
    m_wanted = m_registers.threadPointer();
    m_until = Until::Signal;
    m_exiting = false;
    m_running = true;
    return true;
}

bool Tracee::passToMainThread() {
    if (!followsWorker() || !m_exiting || m_registers.systemCall() != SYS_exit ||
        !m_threads.contains(m_pid) || !stopOther(m_pid)) {
        return false;
    }
    const int worker = m_followed;
    follow(m_pid);
    m_threads.erase(worker);
    m_exiting = false;
    restartThread(Until::Signal, worker);
    return true;
}

void Tracee::signalAllThreads(int signal) {
    for (const auto& ended : std::exchange(m_ended, {})) {
        m_threads[ended.first];
        m_threadStops.emplace_back(ended.first, kInterrupted);
    }
    for (const int thread : allThreads()) {
        process::signalThread(m_pid, thread, signal);
    }
}

void Tracee::release() {
    setHardware({});
    m_floatTraps.set(m_followed, 0);
    // gdb cannot attach while any thread is ours, and a thread can start another until it is stopped.
    std::set<int> released{m_followed};
    for (std::size_t known = 0; std::exchange(known, released.size()) != released.size();) {
        for (const int thread : allThreads()) {
            if (!released.insert(thread).second) {
                continue;
            }
            if (!isStuck(thread)) {
                interrupt(thread);
            }
            m_floatTraps.set(thread, 0);
            std::ignore = setDebugRegisters(thread, {});
            process::signalThread(m_pid, thread, SIGSTOP);
            m_detours.beforeRestart(thread);
            std::ignore = requireIfAlive(TracedThread(thread).detach());
        }
    }
    process::signalThread(m_pid, m_followed, SIGSTOP);
    m_detours.beforeRestart(m_followed);
    require(TracedThread(m_followed).detach());
}

Registers Tracee::otherRegisters() const {
    Registers own{};
    require(TracedThread(m_threadStops.back().first).readRegisters(own));
    own.setPc(m_filter.original(own.pc()).value_or(own.pc()));
    return own;
}

void Tracee::awaitRestoredThreads() const {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    for (const auto& thread : m_threads) {
        while (process::ThreadStatus(thread.first).blocks(trace::kCheckpointSignal) &&
               std::chrono::steady_clock::now() < deadline) {
            std::this_thread::sleep_for(std::chrono::microseconds(200));
        }
    }
}

std::uint32_t Tracee::raisedExceptions() {
    awaitRestoredThreads();
    std::uint32_t raised = FloatTraps::raisedIn(m_followed);
    for (const auto& thread : m_threads) {
        interrupt(thread.first);
        raised |= FloatTraps::raisedIn(thread.first);
    }
    return raised;
}

/// onThreadStop() will update its registers and restart it.
void Tracee::interrupt(int thread) {
    if (std::ranges::count(m_threadStops, thread, &Stop::first) == 0) {
        askToStop(thread);
        m_threadStops.emplace_back(thread, TracedThread(thread).awaitStatus());
    }
}

WaitStatus& Tracee::halt(int thread) {
    interrupt(thread);
    WaitStatus& status = std::ranges::find(m_threadStops, thread, &Stop::first)->second;
    while (status == kInterrupted && hasPendingTrap(thread)) {
        restartThread(Until::Signal, thread);
        status = TracedThread(thread).awaitStatus();
    }
    return status;
}

bool Tracee::beginFilter(const FilteredHits& hits, const Resumption& how) {
    std::vector<Trigger> hardware = how.hardware;
    hardware.push_back(Trigger::code(how.othersCode));
    if (hits.site != m_registers.pc() || how.othersExceptions != 0 || !m_raising.empty() ||
        !m_filter.prepare(hits, hardware, m_threads.size())) {
        return false;
    }
    if (!std::exchange(m_hasFiltered, true)) {
        awaitRestoredThreads(); // they may return into the displaced instructions
    }
    for (const auto& thread : m_threads) {
        halt(thread.first);
    }
    hardware.pop_back();
    std::erase(hardware, Trigger::code(hits.site));
    std::erase(hardware, hits.beside.trigger);
    setHardware(hardware);
    if (!m_filter.insert(m_followed, m_registers)) {
        return false;
    }
    if (hits.allThreads) {
        std::erase(m_threadWatches, Trigger::code(hits.site));
    }
    require(TracedThread(m_followed).setRegisters(m_registers));
    return true;
}

void Tracee::endFilter() {
    const std::vector<int> others = m_exiting ? std::vector<int>() : otherThreads();
    for (const int thread : others) {
        halt(thread);
    }
    m_filter.removeJumps();
    if (m_filter.hits().allThreads) {
        m_threadWatches.push_back(Trigger::code(m_filter.hits().site));
    }
    for (const int thread : others) {
        leaveFilter(thread);
    }
    jumpTo(m_filter.original(m_registers.pc()).value_or(m_registers.pc()));
}

void Tracee::leaveFilter(int thread) {
    for (Registers own{}; requireIfAlive(TracedThread(thread).readRegisters(own)); halt(thread)) {
        WaitStatus& status = halt(thread);
        const HitFilter::Cause cause = m_filter.explain(status.undeliveredSignal(), own);
        status = cause == HitFilter::Cause::Program ? status : kInterrupted;
        const std::optional<Address> pc = m_filter.original(own.pc());
        if (pc == own.pc()) {
            return;
        }
        // A hit that has not been reported comes again, by a debug register.
        if (pc == m_filter.hits().site && cause != HitFilter::Cause::Hit) {
            own.passHardwareBreakpoint();
        }
        own.setPc(pc.value_or(own.pc()));
        setOtherRegisters(thread, own);
        if (!pc || status == kInterrupted) {
            std::ignore = setDebugRegisters(thread, m_threads[thread] = m_threadWatches);
        }
        if (pc) {
            return;
        }
        restartThread(Until::Signal, thread, status.undeliveredSignal());
        std::erase_if(m_threadStops, [thread](const auto& stop) { return stop.first == thread; });
        std::this_thread::sleep_for(std::chrono::microseconds(20));
    }
}

void Tracee::setHardware(const std::vector<Trigger>& triggers) {
    if (triggers != m_hardware) {
        m_hardware = triggers;
        if (!setDebugRegisters(m_followed, triggers)) {
            throwTraceError(
                {.request = process::RequestResult::kSetUserWord, .thread = m_followed, .error = ESRCH});
        }
        std::ignore = takeDebugStatus(m_followed);
    }
}

void Tracee::resume(const Resumption& how) {
    m_threadWatches = how.othersWrites;
    std::ranges::copy_if(how.hardware, std::back_inserter(m_threadWatches), isWrite);
    if (how.othersCode != 0) {
        m_threadWatches.push_back(Trigger::code(how.othersCode));
    }
    m_wanted = how.follow;
    m_othersRest = false;
    m_stepEnd = 0;
    // The instruction that has raised an exception gets one step without traps.
    const bool passesException = m_raising.erase(m_followed) != 0 && how.exceptions != 0;
    m_floatTraps.set(m_followed, passesException ? 0 : how.exceptions);
    for (auto& [thread, watches] : m_threads) {
        if (watches != m_threadWatches || m_wanted != 0 || m_floatTraps.differs(thread, m_othersExceptions)) {
            interrupt(thread);
        }
    }
    // The followed thread must not run before it has the breakpoints of the others.
    m_handsOver = m_wanted != 0 && std::ranges::any_of(m_threadStops, [this](const auto& stop) {
                      Registers own{};
                      return requireIfAlive(TracedThread(stop.first).readRegisters(own)) &&
                             own.threadPointer() == m_wanted;
                  });
    if (m_handsOver) {
        return;
    }
    m_detours.beforeRestart(m_followed);
    std::vector<Trigger> hardware = how.hardware;
    const Trigger here = Trigger::code(m_registers.pc());
    const bool patched = m_patches.isActive(here.address);
    const bool steps = how.oneInstruction || passesException;
    if (patched) {
        m_patches.setActive(m_lifted = here.address, false);
    }
    m_until = how.systemCalls ? Until::SystemCall : Until::Signal;
    if (how.filtered && !steps && beginFilter(*how.filtered, how)) {
        restartThread(m_until, m_followed);
        return;
    }
    if (how.counted && !steps && m_canCount && (!patched || how.counted->trigger == here)) {
        m_counted = *how.counted;
        m_canCount = m_counter.emplace(m_followed, m_counted.trigger, m_counted.count).valid();
        if (m_canCount) {
            std::erase(hardware, m_counted.trigger);
        } else {
            m_counter.reset();
        }
    }
    const auto detours = how.oneInstruction ? DetourView(m_memory).patchesIn(here.address, 1)
                                            : std::vector<DetourView::Patch>();
    m_stepEnd = detours.empty() ? 0 : detours.front().resume;
    const bool runsToStepEnd = m_stepEnd != 0 && hardware.size() < processor::kDebugRegisters;
    if (runsToStepEnd) {
        hardware.push_back(Trigger::code(m_stepEnd));
    }
    setHardware(hardware);
    if (!m_registers.passesHardwareBreakpoint() && (m_counter || std::ranges::count(hardware, here) != 0)) {
        m_registers.passHardwareBreakpoint();
        require(TracedThread(m_followed).setRegisters(m_registers));
    }
    if (runsToStepEnd) {
        m_until = Until::Signal;
    } else if (steps || (patched && !m_counter)) {
        m_until = Until::NextInstruction;
    }
    restartThread(m_until, m_followed);
}

namespace {

bool sleepsInFutex(int thread) {
    return process::ThreadWait::of(thread).call == SYS_futex && trace::statOfThread(thread).state() == 'S';
}

} // namespace

/// How far the followed thread gets before another one crashes differs between replays, so it may go on until
/// it has been silent for some ticks.
bool Tracee::takesOverEnded(const Resumption& how, int silentTicks) const {
    constexpr int kSilentTicks = 5;
    constexpr int kSilentTicksOnTheWay = 100;
    const auto [thread, kind] = m_ended.back();
    if (how.staysInThread) {
        return silentTicks >= kSilentTicksOnTheWay;
    }
    const bool isDue = how.passesCrashes && kind == Trap::Kind::Failure
                           ? silentTicks >= kSilentTicksOnTheWay
                           : silentTicks >= kSilentTicks || how.anyThread ||
                                 (m_othersRest && kind == Trap::Kind::Library) ||
                                 (how.awaitsEnd && (!followsWorker() || thread == m_pid));
    return isDue || (sleepsInFutex(m_followed) && std::ranges::all_of(otherThreads(), sleepsInFutex) &&
                     sleepsInFutex(m_followed));
}

bool Tracee::hasHitPatch(int thread, WaitStatus status) const {
    Registers own{};
    return thread != m_followed && status == kTrapped &&
           requireIfAlive(TracedThread(thread).readRegisters(own)) &&
           m_patches.has(own.pc() - processor::kTrapDistance) && stoppedByPatch(thread);
}

Tracee::Stop Tracee::nextStop() {
    const auto isDue = [this](const Stop& stop) { return !m_parks || !hasHitPatch(stop.first, stop.second); };
    if (const auto due = std::find_if(m_threadStops.rbegin(), m_threadStops.rend(), isDue);
        due != m_threadStops.rend()) {
        const Stop stop = *due;
        m_threadStops.erase(std::prev(due.base()));
        return stop;
    }
    while (true) {
        int status = 0;
        const int thread = ::waitpid(-m_pid, &status, __WALL); // a probe leads its own process group
        const Stop stop(thread, WaitStatus(status));
        if (thread < 0 || isDue(stop)) {
            return stop;
        }
        m_threadStops.push_back(stop);
    }
}

Trap Tracee::run(const Resumption& how) {
    m_othersExceptions = how.othersExceptions;
    if (!std::exchange(m_running, true)) {
        resume(how);
    }
    constexpr int kMostParkedTicks = 5;
    for (int silent = 0, parkedTicks = 0;;) {
        m_tick();
        if (!m_ended.empty() && takesOverEnded(how, silent)) {
            return followEnded();
        }
        const auto [thread, status] = nextStop();
        if (thread < 0 && errno == EINTR) {
            silent += m_ended.empty() ? 0 : 1;
            m_parks = m_parks && (m_threadStops.empty() || ++parkedTicks < kMostParkedTicks);
            continue;
        }
        if (thread < 0 || (thread == m_followed && !status.isStop())) {
            m_gone = true;
            throw SearchError("lost a replay process; the host may be out of memory");
        }
        if (how.anyThread && thread == m_followed && followsWorker() &&
            status.event() == WaitStatus::Event::Exit) {
            m_threads.erase(m_followed = m_pid);
        }
        if (how.yieldsAt && thread != m_followed && status == kTrapped) {
            m_threadStops.emplace_back(thread, status);
            Trap trap = yield(how.yieldsAt);
            endResumption(trap);
            return trap;
        }
        if (status == WaitStatus::ofStop(SIGSTOP) && m_serveRest) {
            m_othersRest = m_serveRest(thread);
        }
        if (auto trap = thread == m_followed ? onFollowedStop(status) : onThreadStop(thread, status)) {
            if (thread == m_followed) {
                endResumption(*trap);
            }
            return *std::move(trap);
        }
    }
}

Trap Tracee::yield(const std::function<bool(Address)>& fits) {
    m_until = Until::NextInstruction;
    for (askToStop(m_followed);;) {
        const WaitStatus status = TracedThread(m_followed).awaitStatus();
        if (!status.isStop()) {
            m_gone = true;
            throw SearchError("lost a replay process; the host may be out of memory");
        }
        const std::optional<Trap> trap = onFollowedStop(status); // it restarts an interrupted thread
        if (trap && (trap->kind != Trap::Kind::Arrival || fits(m_registers.pc()))) {
            return *trap;
        }
        if (trap) {
            restartThread(m_until, m_followed);
        }
    }
}

void Tracee::follow(int thread) {
    std::erase_if(m_threadStops, [thread](const auto& stop) { return stop.first == thread; });
    m_threads[m_followed] = std::exchange(m_hardware, m_threads[thread]);
    m_threads.erase(thread);
    if (std::exchange(m_handsOver, false)) {
        m_threadStops.emplace_back(m_followed, kInterrupted);
    }
    m_followed = thread;
    m_running = false;
    m_counter.reset();
    require(TracedThread(thread).readRegisters(m_registers));
    if (m_filter.isInserted()) {
        endFilter();
    }
    m_patches.setActive(std::exchange(m_lifted, 0), true);
}

Trap Tracee::followEnded() {
    const auto [thread, kind] = m_ended.back();
    m_ended.pop_back();
    std::uint64_t counted = 0;
    if (m_filter.isInserted()) {
        counted = m_filter.takePassed(m_registers.threadPointer());
    } else if (m_counter) {
        counted = m_counter->count();
    }
    const std::uint64_t beside = m_filter.isInserted() ? m_filter.passedBeside() : 0;
    follow(thread);
    return {kind, m_registers.pc(), {}, counted, 0, {}, beside};
}

void Tracee::jumpTo(Address pc) {
    m_registers.setPc(pc);
    setRegisters(m_registers);
}

void Tracee::setRegisters(const Registers& registers) {
    STOPLINE_ASSERT(!m_running, "only the registers of a stopped thread can change");
    m_registers = registers;
    require(TracedThread(m_followed).setRegisters(m_registers));
}

void Tracee::setOtherRegisters(int thread, Registers registers) {
    std::ignore = requireIfAlive(TracedThread(thread).setRegisters(registers));
}

void Tracee::endResumption(Trap& trap) {
    m_running = false;
    if (m_filter.isInserted()) {
        endFilter();
        trap.counted = m_filter.takePassed(m_registers.threadPointer());
        trap.countedBeside = m_filter.passedBeside();
        trap.othersCounted = m_filter.takeAllPassed();
    }
    trap.pc = m_registers.pc();
    m_patches.setActive(std::exchange(m_lifted, 0), true);
    if (m_counter) {
        const bool includesThis = trap.kind == Trap::Kind::Arrival &&
                                  m_counted.trigger == Trigger::code(trap.pc) &&
                                  m_registers.passesHardwareBreakpoint();
        trap.counted = m_counter->count() - (includesThis ? 1 : 0);
        m_counter.reset();
    }
}

std::optional<Trap> Tracee::onFollowedStop(WaitStatus status) {
    require(TracedThread(m_followed).readRegisters(m_registers));
    m_exiting = status.event() == WaitStatus::Event::Exit;
    int signal = status.undeliveredSignal();
    const HitFilter::Cause cause = m_filter.explain(signal, m_registers);
    if (cause == HitFilter::Cause::Hit) {
        return Trap{Trap::Kind::Arrival};
    }
    if (cause == HitFilter::Cause::BadTerm) {
        require(TracedThread(m_followed).setRegisters(m_registers));
        signal = 0;
    }
    if (signal == SIGFPE && m_floatTraps.hasCaused(m_followed)) {
        m_raising.insert(m_followed);
        return Trap{Trap::Kind::Exception};
    }
    if (m_exiting || isFatal(signal, m_registers)) {
        m_detours.leave(m_followed, m_registers, true);
        return Trap{Trap::Kind::Failure};
    }
    if (signal == SIGTRAP) {
        Trap trap = classifyTrap();
        if (!trap.written.empty()) {
            m_detours.leave(m_followed, m_registers, false);
        }
        if (m_stepEnd == 0 || m_registers.pc() == m_stepEnd || trap.kind != Trap::Kind::Arrival ||
            !trap.written.empty()) {
            return trap;
        }
        signal = 0;
    }
    if (signal == WaitStatus::kSystemCallSignal) {
        return Trap{m_registers.entersSystemCall() ? Trap::Kind::CallEntry : Trap::Kind::CallExit};
    }
    if (signal == SIGSTOP && m_counter && m_counter->count() >= m_counted.count) {
        m_detours.leave(m_followed, m_registers, false);
        return Trap{Trap::Kind::Arrival};
    }
    restartThread(m_until, m_followed, signal == SIGSTOP ? 0 : signal);
    return std::nullopt;
}

Trap Tracee::classifyTrap() {
    if (m_registers.passesHardwareBreakpoint() || !stoppedByPatch(m_followed)) {
        return {Trap::Kind::Arrival, 0, takeWrites(m_followed, m_hardware)};
    }
    if (!m_patches.has(m_registers.pc() - processor::kTrapDistance)) {
        return {Trap::Kind::Library};
    }
    m_registers.setPc(m_registers.pc() - processor::kTrapDistance);
    require(TracedThread(m_followed).setRegisters(m_registers));
    return {Trap::Kind::Arrival};
}

std::optional<Trap> Tracee::onThreadStop(int thread, WaitStatus status) {
    if (!status.isStop()) {
        m_threads.erase(thread);
        return std::nullopt;
    }
    int signal = status.undeliveredSignal();
    std::vector<Trigger>& watches = m_threads[thread];
    Registers own{};
    if (!requireIfAlive(TracedThread(thread).readRegisters(own))) {
        return std::nullopt;
    }
    if (isFatal(signal, own) || (signal == SIGTRAP && !own.passesHardwareBreakpoint())) {
        m_detours.leave(thread, own, signal != SIGTRAP);
    }
    const HitFilter::Cause cause = m_filter.explain(signal, own);
    const Address pc = m_filter.original(own.pc()).value_or(own.pc());
    if (const Address pointer = own.threadPointer(); cause == HitFilter::Cause::Hit) {
        m_threadStops.emplace_back(thread, kInterrupted);
        return Trap{Trap::Kind::OtherThread,
                    pc,
                    {Trigger::code(pc)},
                    0,
                    pointer,
                    {{pointer, m_filter.takePassed(pointer)}}};
    }
    signal = cause == HitFilter::Cause::BadTerm ? 0 : signal;
    const bool wanted = m_wanted != 0 && own.threadPointer() == m_wanted;
    if (wanted && signal == 0) {
        follow(thread);
        return Trap{Trap::Kind::Followed};
    }
    if (signal == SIGFPE && m_floatTraps.hasCaused(thread)) {
        m_raising.insert(thread);
        m_threadStops.emplace_back(thread, kInterrupted);
        return Trap{Trap::Kind::OtherThread, own.pc(), {}, 0, own.threadPointer()};
    }
    if (m_raising.erase(thread) != 0) {
        m_floatTraps.set(thread, 0);
        restartThread(Until::NextInstruction, thread);
        const WaitStatus stepped = TracedThread(thread).awaitStatus();
        return onThreadStop(thread, stepped == kTrapped ? kInterrupted : stepped);
    }
    if (signal == SIGTRAP && !stoppedByPatch(thread)) {
        std::vector<Trigger> hit = takeWrites(thread, watches);
        if (const Trigger here = Trigger::code(own.pc());
            own.passesHardwareBreakpoint() && std::ranges::count(watches, here) != 0) {
            hit.push_back(here);
        }
        m_threadStops.emplace_back(thread, kInterrupted);
        return Trap{Trap::Kind::OtherThread, pc, hit, 0, own.threadPointer()};
    }
    if (const Address patch = own.pc() - processor::kTrapDistance;
        signal == SIGTRAP && m_patches.has(patch)) {
        m_patches.setActive(m_sharedCode.emplace_back(patch), false);
        m_lifted = m_lifted == patch ? 0 : m_lifted; // nobody observes it now, so it must not come back
        own.setPc(patch);
        std::ignore = requireIfAlive(TracedThread(thread).setRegisters(own));
    } else if (signal == SIGTRAP || isFatal(signal, own)) {
        own.setPc(pc);
        setOtherRegisters(thread, own);
        m_ended.emplace_back(thread, signal == SIGTRAP ? Trap::Kind::Library : Trap::Kind::Failure);
        m_threads.erase(thread);
        return std::nullopt;
    }
    if (m_filter.isInserted()) {
        m_filter.admit(own,
                       own.passesHardwareBreakpoint() && std::ranges::count(watches, Trigger::code(pc)) != 0);
        setOtherRegisters(thread, own);
    }
    if (watches != m_threadWatches) {
        watches = m_threadWatches;
        std::ignore = setDebugRegisters(thread, m_threadWatches); // a killed thread writes no more
    }
    m_floatTraps.set(thread, m_othersExceptions);
    m_detours.beforeRestart(thread);
    if (wanted) {
        askToStop(thread);
    }
    restartThread(Until::Signal, thread, (signal & 0x7f) == SIGTRAP || signal == SIGSTOP ? 0 : signal);
    return std::nullopt;
}

} // namespace stopline::seek
