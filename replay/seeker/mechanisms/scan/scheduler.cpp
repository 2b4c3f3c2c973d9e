#include "replay/seeker/mechanisms/scan/scheduler.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/scan/processors.h"

#include <csignal>

namespace stopline::scan {

namespace {

constexpr std::chrono::milliseconds kLookPeriod{100};

} // namespace

Scheduler::Scheduler(seek::Inquiry& inquiry, seek::Replays& replays,
                     const std::vector<seek::Window>& intervals, int ranksOnHost)
    : m_inquiry(inquiry), m_replays(replays), m_intervals(intervals), m_ranksOnHost(std::max(ranksOnHost, 1)),
      m_limit(intervals.size()), m_outcomes(intervals.size()) {}

void Scheduler::endAfter(std::size_t interval) {
    const std::scoped_lock lock(m_lock);
    m_limit = std::min(m_limit.load(), interval + 1);
}

// The agent has made sure that there is memory for three probes.
std::size_t Scheduler::mostWorkers() const {
    constexpr std::uint64_t kBudgeted = 3;
    constexpr std::uint64_t kMost = 16;
    const process::ProcessMemory newest(m_replays.roots().back().slot->pid.load());
    std::uint64_t bytes = 1;
    for (const process::ProcessMemory::Region& region : newest.regions()) {
        bytes += region.end - region.begin;
    }
    const auto cores = std::uint64_t(useLaunchersProcessors() / m_ranksOnHost);
    return std::min(
        {cores, kBudgeted + m_inquiry.control.searchBytes.load() / bytes, kMost, m_intervals.size()});
}

void Scheduler::run(const Work& work, const Deliver& deliver) {
    const std::size_t most = mostWorkers();
    STOPLINE_LOG("scan of ", m_intervals.size(), " intervals with up to ", most, " workers");
    const std::function<void()> tick = m_inquiry.tick;
    std::exception_ptr error;
    try {
        most <= 1 ? runHere(work, deliver) : runOnWorkers(work, deliver, most);
    } catch (const Superseded&) {
        STOPLINE_LOG("the scan has enough");
    } catch (...) {
        error = std::current_exception();
    }
    m_inquiry.tick = tick;
    stopWorkers();
    if (error) {
        std::rethrow_exception(error);
    }
}

void Scheduler::runHere(const Work& work, const Deliver& deliver) {
    using Clock = std::chrono::steady_clock;
    m_inquiry.tick = [this, &deliver, tick = m_inquiry.tick, due = Clock::now()]() mutable {
        tick();
        if (Clock::now() >= due) {
            due = Clock::now() + kLookPeriod;
            if (!deliver(m_next, false)) {
                throw Superseded();
            }
        }
    };
    for (; m_next < m_limit; ++m_next) {
        try {
            work(m_next, m_inquiry, m_replays);
        } catch (const std::runtime_error&) {
            if (deliver(m_next, false)) {
                throw;
            }
            return;
        }
        if (!deliver(m_next, true)) {
            return;
        }
    }
}

void Scheduler::runOnWorkers(const Work& work, const Deliver& deliver, std::size_t most) {
    using Clock = std::chrono::steady_clock;
    auto due = Clock::now() + kLookPeriod;
    for (std::size_t next = 0; next < m_limit;) {
        const bool wantsWorker = m_workers.size() < most && m_next < m_limit;
        if (m_workers.empty() || (wantsWorker && hasFreeProcessor())) {
            m_workers.emplace_back([this, &work] { serve(work); });
        }
        std::unique_lock lock(m_lock);
        m_changed.wait_for(lock, wantsWorker ? kLookPeriod / 10 : kLookPeriod,
                           [&] { return m_outcomes[next].isOver; });
        const Outcome outcome = m_outcomes[next];
        lock.unlock();
        if (!outcome.isOver && Clock::now() < due) {
            continue;
        }
        due = Clock::now() + kLookPeriod;
        interruptWorkers();
        m_inquiry.event = m_event;
        m_inquiry.tick();
        if (!deliver(next, outcome.isOver && !outcome.error)) {
            return;
        }
        if (outcome.error) {
            std::rethrow_exception(outcome.error);
        }
        if (outcome.isOver) {
            m_inquiry.coverage.add(double(m_intervals[next].from.at.calls),
                                   double(m_intervals[next].to.calls));
            ++next;
        }
    }
}

void Scheduler::serve(const Work& work) {
    std::size_t index = 0;
    seek::Inquiry own{m_inquiry.control, {}, m_inquiry.context, {}, m_inquiry.gdb, m_inquiry.writeFilter};
    own.order = m_inquiry.order;
    own.checkEnd = m_inquiry.checkEnd;
    own.tick = [&] {
        m_event = std::max(m_event.load(), own.event);
        if (index >= m_limit) {
            throw Superseded();
        }
    };
    while ((index = m_next++) < m_limit) {
        Outcome outcome{true};
        try {
            seek::Replays replays(own, m_replays);
            work(index, own, replays);
        } catch (...) {
            outcome.error = std::current_exception();
        }
        const std::scoped_lock lock(m_lock);
        m_outcomes[index] = outcome;
        m_changed.notify_all();
    }
    const std::scoped_lock lock(m_lock);
    m_finished.push_back(own);
    m_changed.notify_all();
}

// A worker that waits for its probe looks up only when a signal interrupts it.
void Scheduler::interruptWorkers() {
    for (std::thread& worker : m_workers) {
        ::pthread_kill(worker.native_handle(), SIGALRM);
    }
}

void Scheduler::stopWorkers() {
    std::unique_lock lock(m_lock);
    m_limit = 0;
    while (m_finished.size() < m_workers.size()) {
        interruptWorkers();
        m_changed.wait_for(lock, kLookPeriod / 10);
    }
    lock.unlock();
    for (std::thread& worker : m_workers) {
        worker.join();
    }
    for (seek::Inquiry& own : m_finished) {
        m_inquiry.doubts.merge(own.doubts);
        m_inquiry.trust.add(own.trust);
        m_inquiry.operators.merge(own.operators);
    }
}

} // namespace stopline::scan
