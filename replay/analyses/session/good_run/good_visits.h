#pragma once

#include "replay/analyses/session/good_run/good_chain.h"
#include "replay/debugger/session/api/past_values_api.h"

namespace stopline::replay {

/// Finds the visits of a line in the recording of a good run. Each rank replays alone in a session of its
/// own, a few at a time. Some sessions stay for the next query. SectionSearch owns it.
class GoodVisits : public QObject {
  public:
    using Progress = std::function<void(qsizetype answeredRanks)>;
    using Handler = std::function<void(Result<std::vector<RankVisits>>)>;

    explicit GoodVisits(GoodChain::SessionFactory factory);
    ~GoodVisits() override { close(); }

    /// The handler gets the query's ranks in their order, or the first error. It is called from the event
    /// loop. All queries up to close() must be of one recording.
    void collect(const QString& recording, const VisitQuery& query, Progress progress, Handler handler);
    /// Ends all replays, and drops the handler.
    void close();

  private:
    struct Replay {
        enum class Stage : std::uint8_t { Opening, Idle, Searching };
        std::shared_ptr<const Implementations> session;
        Stage stage = Stage::Opening;
        QString error = {};
    };

    void open(RankId rank);
    void advance();
    /// Returns true once the rank has its answer.
    Result<bool> advance(RankVisits& answer, Replay& replay);

    GoodChain::SessionFactory m_factory;
    QString m_recording;
    std::map<RankId, Replay> m_replays;
    QTimer m_advance;
    // These describe the query under way.
    VisitQuery m_query;
    std::vector<RankVisits> m_answers;
    Progress m_progress;
    Handler m_handler;
};

} // namespace stopline::replay
