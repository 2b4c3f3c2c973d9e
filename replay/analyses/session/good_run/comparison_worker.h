#pragma once

#include "replay/analyses/session/good_run/live_run.h"

#include <atomic>
#include <thread>

namespace stopline::replay {

/// Runs one comparison at a time on a thread. A cancelled one ends in the background.
class ComparisonWorker {
  public:
    /// Queues a function for the main thread. It is dropped if the comparison has been cancelled by then.
    using Post = std::function<void(const std::function<void()>&)>;

    /// `context` owns the worker.
    explicit ComparisonWorker(QObject& context) : m_context(context) {}
    ~ComparisonWorker();
    ComparisonWorker(const ComparisonWorker&) = delete;
    ComparisonWorker& operator=(const ComparisonWorker&) = delete;

    /// Cancels the comparison under way, and prepares the next.
    void renew();
    void cancel();
    /// Returns null after cancel().
    [[nodiscard]] const std::shared_ptr<MainThreadCalls>& calls() const { return m_calls; }
    /// If `work` throws, `failed` gets the reason on the main thread.
    void run(const std::function<void(const Post&)>& work, const std::function<void(const QString&)>& failed);

  private:
    QObject& m_context;
    std::shared_ptr<MainThreadCalls> m_calls;
    /// Each thread has a flag that is set when it has ended.
    std::vector<std::pair<std::thread, std::shared_ptr<std::atomic<bool>>>> m_threads;
};

} // namespace stopline::replay
