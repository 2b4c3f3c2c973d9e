#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <thread>

namespace stopline::scan {

/// Replays the intervals of a scan side by side, as far as the host has free cores and memory. Each worker
/// thread traces its own probes. The results are delivered in the order of the run. It lives for one scan,
/// and the intervals must outlive it.
class Scheduler {
  public:
    /// Replays one interval on any thread, so it must not read debug information.
    using Work = std::function<void(std::size_t interval, seek::Inquiry&, seek::Replays&)>;
    /// Takes an interval's results so far, on the caller's thread. It returns false to end the scan.
    using Deliver = std::function<bool(std::size_t interval, bool isComplete)>;

    Scheduler(seek::Inquiry& inquiry, seek::Replays& replays, const std::vector<seek::Window>& intervals,
              int ranksOnHost);

    /// Throws the error of the first interval that fails.
    void run(const Work& work, const Deliver& deliver);
    /// The later intervals are not needed. Any thread may call it.
    void endAfter(std::size_t interval);

  private:
    struct Outcome {
        bool isOver = false;
        std::exception_ptr error = {};
    };
    struct Superseded {};

    [[nodiscard]] std::size_t mostWorkers() const;
    /// Without workers, the scan can use and leave the seeker's snapshots.
    void runHere(const Work& work, const Deliver& deliver);
    void runOnWorkers(const Work& work, const Deliver& deliver, std::size_t most);
    void serve(const Work& work);
    void interruptWorkers();
    void stopWorkers();

    seek::Inquiry& m_inquiry;
    seek::Replays& m_replays;
    const std::vector<seek::Window>& m_intervals;
    int m_ranksOnHost;
    std::vector<std::thread> m_workers;
    std::atomic<std::size_t> m_next = 0;
    std::atomic<std::size_t> m_limit; ///< intervals from here on are not needed
    std::atomic<std::uint64_t> m_event = 0;

    std::mutex m_lock; ///< It guards the members below.
    std::condition_variable m_changed;
    std::vector<Outcome> m_outcomes;
    std::list<seek::Inquiry> m_finished; ///< one for each worker that has ended
};

} // namespace stopline::scan
