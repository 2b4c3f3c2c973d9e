#pragma once

#include "app/batch/notice_printer.h"
#include "app/remote/run_folder.h"
#include "app/serve/request_performer.h"
#include "app/serve/run_watchers.h"

#include <QSocketNotifier>
#include <QTimer>

#include <deque>

namespace stopline::app {

/// Accepts the clients of a run, and keeps their requests. After `quit`, it ends the event loop.
class RunServer : public QObject {
  public:
    /// It completes `options` for its dispatcher.
    RunServer(replay::UsesAll session, const Registry& registry, DispatchOptions options,
              std::shared_ptr<RunClaim> claim);
    ~RunServer() override;

    [[nodiscard]] Dispatcher& dispatcher() { return m_dispatcher; }
    [[nodiscard]] RequestPerformer& performer() { return m_performer; }
    /// Makes a request of the server's own.
    ServedRequest& perform(const QVector<ScriptLine>& lines);
    /// No client is connected, and nothing is under way.
    [[nodiscard]] bool isUnused() const;
    [[nodiscard]] std::chrono::steady_clock::time_point lastRequestTime() const { return m_lastRequestTime; }

  private:
    DispatchOptions completed(DispatchOptions options);
    void accept();
    void serve(ClientConnection& client, const RunRequest& request);
    void follow(ClientConnection& client, ServedRequest& request, int seconds);
    void sendStatus(ClientConnection& client);
    [[nodiscard]] Script parse(const RunRequest& request) const;
    ServedRequest& add(const RunRequest& request);
    void dropOldAnswers();
    /// For text that belongs to no request. Requests for JSON get `json` instead, unless it is empty.
    void announce(const RunEvent& event, const QString& json = {});

    replay::UsesAll m_session;
    std::shared_ptr<RunClaim> m_claim;
    QSocketNotifier m_listener;
    QTimer m_renewal; ///< cleaners of /tmp delete sockets
    Dispatcher m_dispatcher;
    NoticePrinter m_notices{m_dispatcher};
    std::map<int, ServedRequest> m_requests;
    int m_nextNumber = kOpeningRequest;
    std::deque<QString> m_unheard; ///< announced while nobody listened; the next client gets them
    qint64 m_dropped = 0;          ///< from the front of those
    RequestPerformer m_performer{m_dispatcher};
    RunWatchers m_watchers;
    QObject m_clients; ///< the parent of the connections
    std::chrono::steady_clock::time_point m_lastRequestTime;
};

} // namespace stopline::app
