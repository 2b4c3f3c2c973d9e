#include "gdbmi/base/process/stopped_process.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/processor/thread_state.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <cerrno>
#include <utility>

namespace stopline::process {

StoppedProcess::StoppedProcess(pid_t pid, std::vector<pid_t>& late) : m_pid(pid) {
    while (stopFurtherThreads(late)) {
    }
    if (m_outcome == Outcome::Stopped && (m_threads.empty() || m_threads.front().id != pid)) {
        m_outcome = Outcome::Ended;
    }
    if (m_outcome != Outcome::Stopped) {
        release();
    }
}

StoppedProcess::~StoppedProcess() {
    release();
}

bool StoppedProcess::stopFurtherThreads(std::vector<pid_t>& late) {
    constexpr std::chrono::seconds kPatience(5);
    std::vector<TracedThread> asked;
    for (const pid_t id : threadsOf(m_pid)) {
        if (std::ranges::count(m_threads, id, &Thread::id) != 0) {
            continue;
        }
        const TracedThread thread(id);
        if (const RequestResult seized = thread.seize()) {
            thread.interrupt();
            asked.push_back(thread);
        } else if (seized.error != ESRCH && !trace::statOfProcess(id).hasEnded()) {
            m_refusal = seized.error;
        }
    }
    const auto deadline = std::chrono::steady_clock::now() + kPatience;
    for (const TracedThread& thread : asked) {
        const TracedThread::Awaited awaited = thread.awaitStopUntil(deadline);
        if (awaited.isLate) {
            late.push_back(thread.id());
            m_outcome = Outcome::Late;
        } else if (awaited.stop) {
            m_threads.push_back({.id = thread.id(), .undelivered = awaited.stop->undeliveredSignal()});
            if (processor::Registers registers = thread.registers();
                processor::repeatStoppedSystemCall(registers)) {
                thread.setRegisters(registers);
            }
        }
    }
    if (m_refusal != 0) {
        m_outcome = Outcome::Refused;
    }
    return m_outcome == Outcome::Stopped && !asked.empty();
}

void StoppedProcess::release() {
    for (const Thread& thread : std::exchange(m_threads, {})) {
        TracedThread(thread.id).detach(thread.undelivered);
    }
}

std::vector<TracedThread> StoppedProcess::threads() const {
    std::vector<TracedThread> all;
    all.reserve(m_threads.size());
    for (const Thread& thread : m_threads) {
        all.emplace_back(thread.id);
    }
    return all;
}

std::optional<long> StoppedProcess::systemCall(processor::Word pc, long number,
                                               const std::array<processor::Word, 6>& arguments) {
    STOPLINE_ASSERT(m_outcome == Outcome::Stopped,
                    "only a stopped process makes system calls for its tracer");
    Thread& main = m_threads.front();
    return TracedThread(main.id).systemCall(pc, number, arguments, std::exchange(main.undelivered, 0));
}

void StoppedProcess::releaseLate(std::vector<pid_t>& late) {
    constexpr std::chrono::milliseconds kPatience(2);
    std::erase_if(late, [kPatience](pid_t id) {
        const TracedThread thread(id); // the owner's event loop has let it run, if it has stopped meanwhile
        const TracedThread::Awaited awaited =
            thread.interrupt() ? thread.awaitStopUntil(std::chrono::steady_clock::now() + kPatience)
                               : TracedThread::Awaited();
        if (!awaited.isLate) {
            thread.detach(awaited.stop ? awaited.stop->undeliveredSignal() : 0);
        }
        return !awaited.isLate;
    });
}

} // namespace stopline::process
