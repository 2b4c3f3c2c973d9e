#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/model/recording/kept_trace.h"
#include "replay/model/recording/recording.h"

#include <QObject>
#include <QPointer>
#include <QTimer>

#include <deque>
#include <functional>
#include <map>
#include <thread>

namespace stopline::replay {

/// The events to read of a rank that has no agent.
struct KeptRange {
    RankId rank{0};
    std::shared_ptr<const KeptTrace> trace;
    std::uint64_t events = 0; ///< With 0, all events are read.
};

/// Decodes the links' traces and the kept ones into a new recording, a few milliseconds at a time. The
/// timeline on show stays in use meanwhile. PartialLoader owns one for each load.
class TimelineReload : public QObject {
  public:
    /// It first fetches the traces of the ranks in `fetched`. Agents may leave meanwhile, so it then asks for
    /// the `kept` ranges, which take the place of their links. It calls `done` from the event loop.
    TimelineReload(std::unique_ptr<Recording> empty, const std::vector<RankProcess*>& ranks,
                   const std::vector<RankProcess*>& fetched, std::function<std::vector<KeptRange>()> kept,
                   std::function<void()> done);

    [[nodiscard]] Recording& recording() { return *m_recording; }
    /// Has AgentLink::traceSerial() of each rank, at the time when its trace was read.
    [[nodiscard]] const std::map<RankId, std::uint32_t>& serials() const { return m_serials; }
    /// Has the last event of each kept trace that was read.
    [[nodiscard]] const std::map<RankId, std::uint64_t>& keptEnds() const { return m_keptEnds; }
    /// Says why a kept trace could not be read. Nothing has been decoded then.
    [[nodiscard]] const QString& error() const { return m_error; }

  private:
    struct UnreadRank {
        RankId rank{0};
        QPointer<RankProcess> process;          ///< It is null for a kept trace.
        std::unique_ptr<trace::RankImage> kept; ///< It is null for a link.
    };

    void onFetched();
    /// It runs on the worker thread.
    void cutRanges(const std::vector<KeptRange>& ranges, const std::stop_token& stop);
    void work();
    /// Returns true if nothing is left of the rank.
    bool readPiece(const UnreadRank& unread);

    std::unique_ptr<Recording> m_recording;
    std::deque<UnreadRank> m_unread;
    std::map<RankId, std::uint32_t> m_serials;
    std::map<RankId, std::uint64_t> m_keptEnds;
    QString m_error;
    std::size_t m_fetching = 0;
    std::function<std::vector<KeptRange>()> m_kept;
    std::function<void()> m_done;
    QTimer m_turn;
    int m_turnsToCheck = 0; ///< After so many turns, the limits of the history are checked again.
    std::jthread m_cutter;  ///< Until it has finished, only it uses `m_unread` and `m_error`.
};

} // namespace stopline::replay
