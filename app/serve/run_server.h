#pragma once

#include "app/batch/notice_printer.h"
#include "app/remote/run_folder.h"
#include "app/serve/request_performer.h"
#include "app/serve/run_watchers.h"

#include <QSocketNotifier>
#include <QTimer>

#include <deque>

namespace stopline::app {

/// Accepts the clients of a run, and keeps their requests. After `quit`, it ends the event loop. `stopline
/// serve` or a served window owns it.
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
    /// Returns true if no client is connected, and nothing is under way.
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
    /// Announces text that belongs to no request. Requests for JSON get `json` instead, unless it is empty.
    void announce(const RunEvent& event, const QString& json = {});

    replay::UsesAll m_session;
    std::shared_ptr<RunClaim> m_claim;
    QSocketNotifier m_listener;
    QTimer m_renewal; ///< The socket needs renewal because cleaners of /tmp delete sockets.
    Dispatcher m_dispatcher;
    NoticePrinter m_notices{m_dispatcher};
    std::map<int, ServedRequest> m_requests;
    int m_nextNumber = kOpeningRequest;
    /// These texts were announced while nobody listened. The next client gets them.
    std::deque<QString> m_unheard;
    qint64 m_dropped = 0; ///< The number of texts that were dropped from the front of `m_unheard`.
    RequestPerformer m_performer{m_dispatcher};
    RunWatchers m_watchers;
    QObject m_clients; ///< The parent of the connections.
    std::chrono::steady_clock::time_point m_lastRequestTime;
};

} // namespace stopline::app
