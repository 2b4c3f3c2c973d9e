#include "replay/agent/past/checkpoint_set.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/threads.h"

#include <algorithm>
#include <csignal>
#include <sched.h>
#include <sys/wait.h>

namespace stopline::agent {

using trace::CheckpointInfo;
using trace::CheckpointSlot;

namespace {

bool handlesCheckpointSignal(pid_t thread) {
    const process::ThreadStatus status(thread);
    constexpr int kSignal = trace::kCheckpointSignal;
    return !status.isPendingForThread(kSignal) && !status.blocks(kSignal) && status.catches(kSignal);
}

} // namespace

void CheckpointSet::update(const RetentionLimits& limits) {
    const pid_t superseded = m_control.copies.superseded.exchange(0); // its successor is ready by now
    for (std::size_t i = 0; i < m_infos.size(); ++i) {                // see trace::kBeforeTasks
        m_infos[i].inexact = m_control.slots[m_processes[i].slot].info.inexact;
    }
    std::vector<std::size_t> added;
    for (std::size_t i = 0; i < std::size(m_control.slots); ++i) {
        if (m_control.slots[i].state.load() == CheckpointSlot::State::Ready &&
            std::ranges::count(m_processes, i, &Process::slot) == 0) {
            added.push_back(i);
        }
    }
    std::ranges::sort(added, {}, [this](std::size_t i) { return m_control.slots[i].info.position.calls; });
    for (const std::size_t i : added) {
        CheckpointSlot& slot = m_control.slots[i];
        // The program can overwrite the slot, and this number will be used to kill.
        if (const pid_t pid = slot.pid.load(); pid > 0 && process::isDescendant(pid)) {
            STOPLINE_LOG("checkpoint ", pid, " taken at event ", slot.info.event, ", call ",
                         slot.info.position.calls, ", stop ", slot.info.stop);
            m_infos.push_back(slot.info);
            m_processes.push_back({i, pid});
            const sched_param normal{};
            ::sched_setscheduler(pid, SCHED_OTHER, &normal); // that of a shadow has inherited a low priority
        } else {
            slot.state = CheckpointSlot::State::Free;
        }
    }
    if (const auto interim = std::ranges::find(m_processes, superseded, &Process::pid);
        interim != m_processes.end() && !interim->isRetained) {
        remove(static_cast<std::size_t>(interim - m_processes.begin()));
    }
    while (const auto victim = chooseVictim(m_infos, limits)) {
        remove(*victim);
    }
}

void CheckpointSet::retainAll() {
    for (Process& process : m_processes) {
        process.isRetained = true;
    }
}

std::vector<pid_t> CheckpointSet::pids() const {
    std::vector<pid_t> all = m_dying;
    std::ranges::transform(m_processes, std::back_inserter(all), &Process::pid);
    return all;
}

void CheckpointSet::remove(std::size_t index) {
    STOPLINE_ASSERT(index < m_processes.size() && m_infos.size() == m_processes.size(),
                    "each checkpoint has one process");
    const Process process = m_processes[index];
    STOPLINE_LOG("checkpoint ", process.pid, " dropped at event ", m_infos[index].event);
    if (process.pid > 0) {
        ::kill(process.pid, SIGKILL);
        m_dying.push_back(process.pid);
    }
    m_control.slots[process.slot].request = 0;
    m_control.slots[process.slot].state = CheckpointSlot::State::Free;
    m_processes.erase(m_processes.begin() + static_cast<std::ptrdiff_t>(index));
    m_infos.erase(m_infos.begin() + static_cast<std::ptrdiff_t>(index));
}

void CheckpointSet::awaitEnds() {
    for (const pid_t pid : m_dying) {
        ::waitpid(pid, nullptr, 0);
    }
    m_dying.clear();
}

void CheckpointSet::reaped(pid_t pid) {
    std::erase(m_dying, pid);
    if (const auto found = std::ranges::find(m_processes, pid, &Process::pid); found != m_processes.end()) {
        found->pid = 0;
        remove(static_cast<std::size_t>(found - m_processes.begin()));
    }
}

void CheckpointSet::clear() {
    while (!m_processes.empty()) {
        remove(m_processes.size() - 1);
    }
}

bool CheckpointSet::removeIf(const std::function<bool(pid_t)>& condition) {
    const std::size_t before = m_processes.size();
    for (std::size_t index = before; index-- > 0;) {
        if (condition(m_processes[index].pid)) {
            remove(index);
        }
    }
    return m_processes.size() != before;
}

void CheckpointSet::markStop(std::uint64_t stop, pid_t process, std::uint64_t call, bool inWorker) {
    if (stop == 0 || m_control.interval == 0 || m_control.limit.load() != trace::DataLimit::None ||
        std::ranges::count(m_infos, stop, &CheckpointInfo::stop) != 0) {
        return;
    }
    if (call != 0) {
        m_stoppedCalls[stop] = call;
        return;
    }
    std::vector<pid_t> threads;
    for (const pid_t thread : process::threadsOf(process)) {
        if (std::ranges::count(m_control.mpiThreads, thread) != 0) {
            continue;
        }
        // A signal would make a blocking system call fail with EINTR. Idle workers just wait again.
        const long blocked = process::ThreadWait::of(thread).call;
        const bool waits = blocked == SYS_futex || blocked == SYS_sched_yield;
        // A replay waits for its log with a timeout, and the kernel restarts that wait after each stop.
        const bool idles = thread != process ? waits : inWorker && (waits || blocked == SYS_restart_syscall);
        if (thread != process && blocked != process::ThreadWait::kNoCall && !idles) {
            continue; // the library can copy a sleeping thread without waking it
        }
        if ((blocked != process::ThreadWait::kNoCall && !idles) || !handlesCheckpointSignal(thread)) {
            return;
        }
        threads.push_back(thread);
    }
    m_control.stop = stop;
    for (const pid_t thread : threads) {
        process::signalThread(process, thread, trace::kCheckpointSignal);
    }
}

bool CheckpointSet::start(ReplayProcess& process, std::size_t index) {
    STOPLINE_ASSERT(index < m_processes.size(), "a replay starts from a checkpoint that is kept");
    const bool usable = process.start(m_control.slots[m_processes[index].slot]);
    STOPLINE_LOG("replay from event ", m_infos[index].event, usable ? " started" : " failed");
    if (!usable) {
        remove(index);
    }
    return usable;
}

void CheckpointSet::startBefore(ReplayProcess& process, std::uint64_t event) {
    while (const auto nearest = nearestCheckpoint(m_infos, event)) {
        STOPLINE_ASSERT(m_infos[*nearest].event <= event, "a replay starts before its target");
        if (start(process, *nearest)) {
            return;
        }
    }
    process.fail("has no checkpoint before event " + std::to_string(event));
}

void CheckpointSet::startAt(ReplayProcess& process, const CheckpointInfo& checkpoint) {
    const auto found = std::ranges::find(m_infos, checkpoint.time, &CheckpointInfo::time);
    if (found == m_infos.end() || !start(process, static_cast<std::size_t>(found - m_infos.begin()))) {
        process.fail("has lost its checkpoint at event " + std::to_string(checkpoint.event));
    }
}

PastWay CheckpointSet::restore(ReplayProcess& process, std::uint64_t event, std::uint64_t stop) {
    const auto ofStop = [&] {
        const auto best = std::ranges::max_element(m_infos, {}, [stop](const CheckpointInfo& one) {
            return std::pair(one.stop == stop, !trace::isLastResort(one));
        });
        return stop != 0 && best != m_infos.end() && best->stop == stop ? best : m_infos.end();
    };
    // At a worker's stop beside a call, the main thread stands at the call's entry.
    if (const auto beside = ofStop(); beside != m_infos.end() && beside->event < event) {
        process.header().threshold = beside->event;
        process.replay().holdAtCall = beside->position.calls + 1;
        process.replay().holdEvent = event;
        if (start(process, static_cast<std::size_t>(beside - m_infos.begin()))) {
            return PastWay::Stop;
        }
        process.header().threshold = kNoThreshold.value();
        process.replay().holdAtCall = 0;
    }
    if (const auto inCall = m_stoppedCalls.find(stop); inCall != m_stoppedCalls.end()) {
        process.replay().holdAtCall = inCall->second;
        process.replay().holdEvent = event;
        // A polling loop has many checkpoints at one event, so they are told apart by their calls.
        const auto nearness = [call = inCall->second](const CheckpointInfo& one) {
            return std::tuple(one.position.calls < call, !trace::isLastResort(one), one.position.calls,
                              one.assignments);
        };
        const auto nearest = std::ranges::max_element(m_infos, {}, nearness);
        const auto atEvent = nearestCheckpoint(m_infos, event);
        const bool isAtEvent = atEvent && m_infos[*atEvent].position.calls == inCall->second;
        if (!isAtEvent && nearest != m_infos.end() && nearest->position.calls < inCall->second &&
            start(process, static_cast<std::size_t>(nearest - m_infos.begin()))) {
            return PastWay::Call;
        }
        process.replay().holdAtCall = 0;
    }
    process.header().threshold = event;
    if (const auto exact = ofStop(); exact != m_infos.end() && exact->event == event &&
                                     start(process, static_cast<std::size_t>(exact - m_infos.begin()))) {
        return PastWay::Stop;
    }
    // Where replays differ, the live rank's checkpoints are the only exact places.
    const auto here = std::ranges::find_if(m_infos, [event](const CheckpointInfo& one) {
        return trace::isLastResort(one) && one.replayed == 0 &&
               one.kind == trace::CheckpointKind::BeforeCall && firstReachableEvent(one) == event;
    });
    if (m_control.unrepeatable == 0 || here == m_infos.end() ||
        !start(process, static_cast<std::size_t>(here - m_infos.begin()))) {
        startBefore(process, event);
    }
    return PastWay::Event;
}

} // namespace stopline::agent
