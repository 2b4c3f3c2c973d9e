#pragma once

#include "replay/analyses/comparison/run_source.h"

#include <QObject>

#include <condition_variable>
#include <functional>
#include <mutex>

namespace stopline::replay {

class CurrentRecording;
class RankTable;
class SourceLocator;

/// Lets a worker thread wait for work on the main thread, until it is cancelled.
class MainThreadCalls : public std::enable_shared_from_this<MainThreadCalls> {
  public:
    /// Work that is still queued when `context` is deleted is dropped. Cancel before that.
    explicit MainThreadCalls(QObject& context) : m_context(context) {}

    /// Call it on the worker. `work` must call its argument once, at any time. Throws CompareError if
    /// cancelled.
    void call(const std::function<void(const std::function<void()>& done)>& work);
    void throwIfCancelled();
    /// Call it on the main thread. No work starts after it.
    void cancel();

  private:
    QObject& m_context;
    std::mutex m_lock;
    std::condition_variable m_changed;
    bool m_done = false;
    bool m_cancelled = false;
};

/// The session's job as a source for a comparison. Events come from the timeline, and the data logs from the
/// agents. Construct it on the main thread and use it on a worker. It covers the events up to its
/// construction.
class LiveRun final : public compare::RunSource {
  public:
    LiveRun(std::shared_ptr<MainThreadCalls> calls, const CurrentRecording& recording,
            const SourceLocator& sources, const RankTable& ranks);

    [[nodiscard]] int rankCount() const override { return int(m_ends.size()); }
    [[nodiscard]] std::uint64_t eventCount() const override { return m_events; }
    [[nodiscard]] compare::RankEnding ending(RankId rank) const override {
        return m_ends.at(std::size_t(rank.value())).how;
    }
    [[nodiscard]] std::string program() const override { return m_program; }
    [[nodiscard]] std::unique_ptr<compare::RankSource> open(RankId rank) override;

  private:
    class Rank;
    struct End {
        std::uint64_t event;
        compare::RankEnding how;
    };

    std::shared_ptr<MainThreadCalls> m_calls;
    const CurrentRecording& m_recording;
    const SourceLocator& m_sources;
    const RankTable& m_ranks;
    std::string m_program;
    std::vector<End> m_ends;
    std::uint64_t m_events = 0;
};

} // namespace stopline::replay
