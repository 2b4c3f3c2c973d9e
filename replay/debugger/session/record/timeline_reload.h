#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/model/recording/recording.h"

#include <QObject>
#include <QPointer>
#include <QTimer>

#include <deque>
#include <functional>
#include <map>

namespace stopline::replay {

/// Decodes the traces that the links hold into a new recording, a few milliseconds at a time. The timeline on
/// show stays in use meanwhile. PartialLoader owns one for each load.
class TimelineReload : public QObject {
  public:
    /// It first fetches the traces of the ranks in `fetched`. It calls `done` from the event loop.
    TimelineReload(std::unique_ptr<Recording> empty, const std::vector<RankProcess*>& ranks,
                   const std::vector<RankProcess*>& fetched, std::function<void()> done);

    [[nodiscard]] Recording& recording() { return *m_recording; }
    /// Has AgentLink::traceSerial() of each rank, at the time when its trace was read.
    [[nodiscard]] const std::map<RankId, std::uint32_t>& serials() const { return m_serials; }

  private:
    void work();
    /// Returns true if nothing is left of the rank.
    bool readPiece(const RankProcess& rank);

    std::unique_ptr<Recording> m_recording;
    std::deque<QPointer<RankProcess>> m_unread;
    std::map<RankId, std::uint32_t> m_serials;
    std::size_t m_fetching = 0;
    std::function<void()> m_done;
    QTimer m_turn;
};

} // namespace stopline::replay
