#pragma once

#include "app/dispatch/dispatcher.h"
#include "app/prompt/job_reporter.h"
#include "app/serve/client_connection.h"

namespace stopline::app {

/// The prompts that have joined a run. They get the job's output and its stops as they happen. RunServer owns
/// it.
class RunWatchers : public QObject {
  public:
    /// `stopped` is called after stops have been reported.
    RunWatchers(Dispatcher& dispatcher, std::function<void()> stopped)
        : m_dispatcher(dispatcher), m_stopped(std::move(stopped)) {}

    void add(ClientConnection& client);
    [[nodiscard]] bool isEmpty() const { return m_clients.empty(); }
    void send(const RunEvent& event);

  private:
    void showSourceLine();

    Dispatcher& m_dispatcher;
    std::function<void()> m_stopped;
    std::map<ClientConnection*, bool> m_clients; ///< It is true while one lags behind, and misses events.
    std::unique_ptr<JobReporter> m_reporter;
};

} // namespace stopline::app
