#include "replay/seeker/mechanisms/probe/rest_watch.h"

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/threads.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <filesystem>
#include <fnmatch.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>
#include <utility>

namespace stopline::seek {

namespace {

struct ThreadWork {
    char state = 'Z';
    std::int64_t workNs = 0;

    explicit ThreadWork(int thread) {
        constexpr std::int64_t kShareOfKernel = 8; // most of that time goes to the seeker's breakpoints
        if (const trace::ProcessStat stat = trace::statOfThread(thread); stat.exists()) {
            const auto userTicks = std::int64_t(stat.numberOrZero(trace::StatField::UserTime));
            const auto kernelTicks = std::int64_t(stat.numberOrZero(trace::StatField::SystemTime));
            state = stat.state();
            workNs = (userTicks + kernelTicks / kShareOfKernel) * (std::nano::den / ::sysconf(_SC_CLK_TCK));
        }
    }
    [[nodiscard]] bool hasEnded() const { return state == 'Z' || state == 'X'; }
};

/// For a running thread, it can lag by a tick of the kernel.
std::int64_t runNsOf(int thread) {
    const std::int64_t runNs = process::SchedulerTimes::of(thread).runNs;
    return runNs != 0 ? runNs : ThreadWork(thread).workNs;
}

} // namespace

bool isOpenMpRuntime(const std::string& path) {
    return ::fnmatch("lib@(gomp|omp|iomp5|nvomp)[.-]*", std::filesystem::path(path).filename().c_str(),
                     FNM_EXTMATCH) == 0;
}

RestWatch::WaitingCode RestWatch::openMpWaits(Tracee& tracee) {
    return [&tracee,
            code = std::optional<std::vector<process::Mapping>>()](const Registers& registers) mutable {
        if (!code) {
            code = process::mapsOf(tracee.pid());
            std::erase_if(*code, [](const auto& one) { return !one.isCode() || !isOpenMpRuntime(one.path); });
        }
        // libc's sched_yield() has no frame.
        const Address pc =
            registers.systemCall() == SYS_sched_yield ? tracee.memory().word(registers.sp()) : registers.pc();
        return std::ranges::any_of(*code, [pc](const auto& one) { return one.begin <= pc && pc < one.end; });
    };
}

bool RestWatch::spins(int id, Thread& thread) {
    constexpr std::int64_t kProgressNs = 80'000; // more than an interruption costs
    constexpr Address kLoopBytes = 4096;
    constexpr std::uint64_t kStateBytes = 512;
    constexpr int kSamples = 8;
    if (thread.hasProcessor || runNsOf(id) - thread.runNs >= kProgressNs) {
        const std::optional<Registers> registers = m_tracee.sample(id);
        if (!registers) {
            return false;
        }
        const std::int64_t before = std::exchange(thread.runNs, runNsOf(id));
        thread.hasProcessor = thread.runNs - before >= kProgressNs;
        std::string state = m_tracee.memory().read(registers->sp() - processor::kRedZone, kStateBytes);
        state.append(reinterpret_cast<const char*>(registers->words), sizeof registers->words);
        const bool repeats = !thread.states.insert(std::hash<std::string>()(state)).second;
        const bool stays = registers->sp() - thread.sp + kLoopBytes <= 2 * kLoopBytes;
        if (!stays || !(repeats || m_isWaiting(*registers))) {
            thread.sp = registers->sp();
            thread.idleSamples = 0;
            thread.idleNs = 0;
        } else if (thread.hasProcessor) {
            ++thread.idleSamples;
            thread.idleNs += thread.runNs - before;
        }
    }
    return thread.idleSamples >= kSamples && thread.idleNs >= m_spinNs;
}

RestWatch::State RestWatch::look(int except) {
    constexpr std::int64_t kMostWorkNs = 5'000'000'000;
    std::map<int, process::ThreadWait> waits;
    bool works = false;
    for (const int id : m_tracee.allThreads()) {
        if (id == except || m_tracee.isStuck(id)) {
            continue;
        }
        const ThreadWork status(id);
        if (status.state == 'S') {
            waits[id] = process::ThreadWait::of(id);
            works = works || waits[id].state == process::ThreadWait::State::Running;
        } else if (!status.hasEnded()) {
            Thread& thread = m_threads.try_emplace(id, Thread{status.workNs}).first->second;
            if (status.workNs - thread.firstWorkNs > kMostWorkNs) {
                return State::Restless;
            }
            works = !spins(id, thread) || works;
        }
    }
    // A thread may have woken one that had been seen before, and have gone to sleep itself.
    works = works || std::ranges::any_of(waits, [](const auto& one) {
                const ThreadWork status(one.first);
                return status.state != 'S' || process::ThreadWait::of(one.first) != one.second;
            });
    return works ? State::Working : State::Resting;
}

bool RestWatch::await(const std::function<void()>& tick, const std::function<bool()>& isPending) {
    constexpr std::chrono::microseconds kLongestPause(2000);
    for (std::chrono::microseconds pause(100);; pause = std::min(pause + pause / 16, kLongestPause)) {
        m_tracee.serveOtherThreads();
        std::this_thread::sleep_for(pause);
        tick();
        const bool wasPending = isPending();
        const State state = look(m_tracee.followed());
        if (state == State::Restless || (state == State::Resting && !wasPending && !isPending())) {
            return state == State::Resting;
        }
    }
}

} // namespace stopline::seek
