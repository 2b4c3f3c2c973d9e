#pragma once

#include "replay/debugger/rewind/domino_graph.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/model/timeline/timeline.h"

#include <set>

namespace stopline::replay {

/// Has the agents of one job drop the messages that can be regenerated, and regenerates them when a past
/// process needs them. Results of collectives and file reads are always kept. CheckpointKeeper owns one for
/// each job that uses domino logging.
class DominoLog : public QObject {
  public:
    DominoLog(const RankTable& ranks, PastProcesses& pasts, std::function<const Timeline&()> timeline);

    void watch(RankProcess* live);
    /// Judges the messages that the timeline has. Does nothing while a rank is in the past.
    void prune(std::function<void()> done);

    struct Counts {
        quint64 messages = 0;
        quint64 bytes = 0;
    };
    [[nodiscard]] Counts received() const { return m_received; }
    [[nodiscard]] Counts kept() const;
    /// Returns the graph for the present checkpoints.
    [[nodiscard]] DominoGraph graph() const;

  private:
    enum class Contents : std::uint8_t { Logged, Dropped, Requested };
    struct Stored {
        agent::LoggedMessage logged;
        Contents contents = Contents::Logged;
    };
    struct RankLog {
        std::vector<agent::LoggedMessage> unmatched;     ///< They are ordered by event.
        std::map<std::uint64_t, std::size_t> byPosition; ///< It indexes the rank's receives.
    };

    void onData(RankId rank, agent::DataHeader header, const QByteArray& bytes);
    void onListed(RankId rank);
    void match();
    void drop();
    void regenerate(RankId rank, quint64 position);
    void cancelRegeneration();
    void fail(const QString& why);
    [[nodiscard]] agent::AgentLink* linkOf(int rank) const { return m_ranks.live(RankId(rank))->link(); }

    const RankTable& m_ranks;
    PastProcesses& m_pasts;
    std::function<const Timeline&()> m_timeline;
    std::map<RankId, RankLog> m_logs;
    std::vector<DominoMessage> m_messages;
    std::vector<Stored> m_stored; ///< It is parallel to `m_messages`.
    Counts m_received;
    std::multimap<std::uint64_t, std::size_t> m_requested; ///< The keys are hashes.
    std::set<RankId> m_listing;
    std::vector<std::function<void()>> m_whenPruned;
};

} // namespace stopline::replay
