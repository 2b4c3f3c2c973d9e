#pragma once

#include "app/panels/output/output_log.h"
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/uses.h"

#include <deque>
#include <functional>
#include <map>
#include <vector>

namespace stopline::app {

/// Finds the lines of output that ranks in the past have not printed yet. In a short run, replays tell when a
/// line was printed. In a long one they would hold up the user's searches, so the line's arrival counts.
/// OutputDock owns it. The log must outlive it.
class FutureOutput {
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::RecordingApi, replay::SearchApi,
                                replay::CheckpointApi>;

    FutureOutput(Access session, const OutputLog& log, std::function<void()> changed)
        : m_session(session), m_log(log), m_changed(std::move(changed)) {}

    /// Call these when the log has grown, and when its lines have moved or gone.
    void noteArrivals();
    void clear();
    /// Follows the places of the ranks, in the background.
    void update();
    /// `index` is one of the log's lines.
    [[nodiscard]] bool isAhead(qsizetype index) const;

  private:
    using Stream = std::pair<RankId, int>;

    Task<> findBorders();
    Task<bool> isPrinted(qsizetype index, bool replays);

    Access m_session;
    const OutputLog& m_log;
    std::function<void()> m_changed;
    std::map<Stream, std::vector<qsizetype>> m_lines;
    std::deque<EventIndex> m_arrivals; ///< It is indexed by line.
    qint64 m_dropped = 0; ///< The number of lines that the log has dropped before those in `m_arrivals`.
    std::map<qsizetype, seek::Spot> m_printed;
    std::map<Stream, qsizetype> m_borders; ///< The first line that is ahead.
    bool m_isSearching = false;
    bool m_isOutdated = false; ///< It is true if the running search has to begin again.
    TaskGroup m_tasks;
};

} // namespace stopline::app
