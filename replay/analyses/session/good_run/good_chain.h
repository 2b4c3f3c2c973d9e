#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/uses.h"

#include <QTimer>

namespace stopline::replay {

/// Follows a value in the recording of a good run, in step with the user's chain. One rank replays alone in a
/// session of its own, so no file changes.
class GoodChain : public QObject {
  public:
    using SessionFactory = std::function<std::shared_ptr<const Implementations>()>;

    explicit GoodChain(SessionFactory factory);

    /// Starts a chain with a choice whose query holds in the good run.
    void start(const QString& recording, OriginChoice choice);
    /// Does the same for a chain that is compared with no other.
    void startAlone(const QString& recording, OriginChoice choice);
    /// Replays a rank for queries, without a chain.
    void prepare(const QString& recording, RankId rank);
    /// Takes the replay of another chain for the next start(), if that has one. They must not search at once.
    void shareReplayOf(const GoodChain& other);
    /// Follows a choice of its own chain.
    void follow(qsizetype choice);
    void showTerm(quint64 term);
    void goTo(const seek::Spot& spot);
    /// Asks a query between two searches. Another rank than the last one replaces its replay.
    void ask(RankId rank, const seek::Query& query, const std::function<void(const seek::Answer&)>& handler);
    /// Does the same for a task, which the answer's error ends. It prepares the rank if necessary.
    Task<seek::Answer> require(QString recording, RankId rank, seek::Query query);
    /// Ends the search under way. The session stays for the next start().
    void stop();
    /// Ends the replay.
    void close();

    /// Call these only once the chain is ready.
    [[nodiscard]] const RecordingApi& recording() const { return m_session->recording; }
    [[nodiscard]] const OriginChain& chain() const { return m_session->origin.chain(); }
    [[nodiscard]] const std::shared_ptr<const Implementations>& session() const { return m_session; }
    [[nodiscard]] RankId rank() const { return m_rank; }
    /// Returns true if it has been started, and not stopped.
    [[nodiscard]] bool active() const { return m_stage != Stage::Stopped; }
    /// Calls the handler once, when the last search has ended or is stopped.
    void whenReady(const ResultHandler<OriginChain>& handler);

  private:
    enum class Stage : std::uint8_t { Stopped, Opening, Waiting, Searching, Ready };
    void open(const QString& recording, RankId rank);
    void adopt(std::shared_ptr<const Implementations> session, const QString& recording, RankId rank);
    void request(std::function<Status()> search);
    void advance();
    void finish(const Status& status);

    SessionFactory m_factory;
    std::shared_ptr<const Implementations> m_session;
    QString m_recording;
    RankId m_rank{0};
    Stage m_stage = Stage::Stopped;
    Status m_status = Unit{};
    /// This begins the search once the session is free. It is empty if no search waits.
    std::function<Status()> m_request;
    ResultHandler<OriginChain> m_handler;
    QTimer m_advance;
    std::unique_ptr<QObject> m_listener; ///< This receives the events of the present session.
    TaskGroup m_queries;
};

} // namespace stopline::replay
