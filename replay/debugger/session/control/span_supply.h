#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/job/history/background_reading.h"
#include "replay/debugger/job/history/span_cache.h"
#include "replay/debugger/job/launch/replay_launch.h"

namespace stopline::replay {

struct Core;

/// Fills the cache of one long history with joint replays. It asks the user before a long one, and before it
/// uses a launcher. HistoryPast owns it, and destroying it ends the replay.
class SpanSupply : public QObject {
    Q_OBJECT
  public:
    struct Setup {
        HistorySource source;
        std::shared_ptr<const KeptProgram> kept; ///< It may be null.
        LauncherChoice launcher;
        std::uint64_t memoryBytes = 0; ///< So much memory was free before any rank was restored.
    };

    SpanSupply(Core& core, Setup setup);

    [[nodiscard]] SpanCache& cache() { return m_cache; }
    [[nodiscard]] const SpanCache& cache() const { return m_cache; }
    /// The result is in the cache. With `known`, that replay is repeated in place of one for the wish.
    Task<SpanPointer> replay(SpanWish wish, std::optional<SpanChoice> known);

    // See HistoryApi.
    [[nodiscard]] std::shared_ptr<const void> allowReplays();
    [[nodiscard]] int postponedReplays() const { return m_postponed; }

  signals:
    void progressed(const QString& text);
    void added();

  private:
    struct Draft {
        SpanOrder order;
        SpanChoice choice;
        std::uint64_t cacheBytes = 0;
    };

    [[nodiscard]] QString localFolder() const;
    [[nodiscard]] QStringList launcherFor(const Draft& draft) const;
    /// Fills in the launcher, if one is needed.
    Task<> agree(Draft& draft);
    Task<SpanPointer> perform(Draft draft);
    /// The replay goes on in the background if the user does not want to wait for the launcher's queue.
    Task<SpanPointer> performQueued(Draft draft);
    Task<SpanPointer> awaitQueued(bool mayLeave);
    [[nodiscard]] bool isQueued(const SpanChoice& choice) const;

    Core& m_core;
    Setup m_setup;
    SpanCache m_cache;
    std::weak_ptr<const void> m_allowance;
    int m_postponed = 0;
    bool m_isReplaying = false; ///< The ranks of the latest replay have begun to run.
    SpanChoice m_queuedChoice;
    std::function<void(const Result<SpanPointer>&)> m_onQueuedEnd;
    TaskGroup m_queued;
};

} // namespace stopline::replay
