#include "replay/seeker/questions/process_state/thread_rest.h"

#include "gdbmi/base/process/threads.h"

#include <algorithm>
#include <array>
#include <sys/syscall.h>
#include <thread>

namespace stopline::verify {

namespace {

std::map<int, process::ThreadWait> waitsOfThreads(int pid) {
    std::map<int, process::ThreadWait> waits;
    for (const pid_t thread : process::threadsOf(pid)) {
        waits[thread] = process::ThreadWait::of(thread);
    }
    return waits;
}

/// A stopped thread also shows a call that it was only passing, such as the `clone` that has created it.
bool canWait(long call) {
    constexpr std::array kWaits = {
        SYS_futex,  SYS_nanosleep, SYS_clock_nanosleep, SYS_restart_syscall, SYS_sched_yield,
        SYS_poll,   SYS_ppoll,     SYS_select,          SYS_pselect6,        SYS_epoll_wait,
        SYS_read,   SYS_readv,     SYS_recvfrom,        SYS_recvmsg,         SYS_epoll_pwait,
        SYS_accept, SYS_accept4,   SYS_wait4,           SYS_waitid,          SYS_rt_sigtimedwait,
        SYS_pause,  SYS_semop,     SYS_semtimedop,      SYS_msgrcv,          SYS_rt_sigsuspend};
    return std::ranges::count(kWaits, call) != 0;
}

/// A thread that has just been created waits at its first stop, and the tracee does not list it before that.
void admitNewThreads(seek::Tracee& tracee, const seek::Inquiry& inquiry) {
    constexpr int kMostRounds = 2000;
    const auto isKnown = [&tracee](const auto& entry) {
        const int thread = entry.first;
        return thread == tracee.pid() || thread == tracee.followed() || tracee.isStuck(thread) ||
               std::ranges::count(tracee.otherThreads(), thread) != 0;
    };
    for (int round = 0; round < kMostRounds && !std::ranges::all_of(waitsOfThreads(tracee.pid()), isKnown);
         ++round) {
        inquiry.tick();
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
        tracee.serveOtherThreads();
    }
}

bool awaitRest(seek::Tracee& tracee, const seek::Inquiry& inquiry) {
    constexpr std::chrono::milliseconds kSpin(8);
    constexpr std::chrono::milliseconds kLongestNap(6); // a thread that sleeps no longer may go on
    AddressSpace space(tracee.pid());
    const LoadedFiles files(tracee.pid(), space);
    const auto isWaiting = [&files](const seek::Registers& registers) {
        return registers.systemCall() >= 0 || files.isThreadRuntime(registers.pc());
    };
    seek::RestWatch watch(tracee, isWaiting, kSpin);
    const auto rests = [&] { return watch.await(inquiry.tick, [] { return false; }); };
    if (!rests()) {
        return false;
    }
    tracee.serveOtherThreads();
    std::this_thread::sleep_for(kLongestNap);
    return rests();
}

} // namespace

RestingProbe bringToRest(std::unique_ptr<seek::Probe> probe, const seek::Inquiry& inquiry) {
    seek::Tracee& tracee = probe->tracee();
    admitNewThreads(tracee, inquiry);
    const bool rests = !tracee.hasThreads() || awaitRest(tracee, inquiry);
    std::vector<RegisterSet> threads{tracee.registers().inDwarfOrder()};
    for (const int thread : tracee.otherThreads()) {
        if (const auto registers = tracee.stopOther(thread)) {
            threads.push_back(registers->inDwarfOrder());
        }
    }
    auto view = std::make_unique<ProcessView>(tracee.pid(), std::move(threads));
    return {std::move(probe), std::move(view), rests};
}

RegisterSet withProgramCounter(int pid, RegisterSet registers) {
    for (const auto& [thread, wait] : waitsOfThreads(pid)) {
        if (wait.isWaiting() && registers.size() == processor::kGeneralCount &&
            wait.sp == registers[processor::kSp]) {
            registers.push_back(wait.pc);
        }
    }
    return registers;
}

bool otherThreadsRest(const ProcessView& live, const trace::DataControl& control) {
    for (const auto& [thread, wait] : waitsOfThreads(live.pid)) {
        if (std::ranges::count(control.mpiThreads, thread) != 0 || canWait(wait.call)) {
            continue;
        }
        const auto isKnown = [sp = wait.sp](const RegisterSet& one) { return one.at(processor::kSp) == sp; };
        if (!wait.isWaiting() ||
            (!live.files.isThreadRuntime(wait.pc) && std::ranges::none_of(live.threads, isKnown))) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::verify
