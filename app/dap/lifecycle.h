#pragma once

#include "app/dap/stop_reporter.h"

namespace stopline::app::dap {

/// Serves the requests that begin, restart and end the session. The process ends only after the job has. The
/// server owns it.
class Lifecycle : public QObject {
    Q_OBJECT
  public:
    Lifecycle(Adapter& adapter, StopReporter& stops);

    /// Returns true if the job has run to its end, and only its history is left.
    [[nodiscard]] bool jobHasFinished() const;
    /// Brings the findings up to date, ends the job and sends `terminated`.
    void finish();

  signals:
    /// Adapter::config has changed.
    void configured();
    /// The client has sent `configurationDone`, or the session is ending.
    void startUnblocked();

  private:
    Task<> initialize(Context& c, Request& request);
    Task<> start(StartKind kind, Context& c, Request& request);
    Task<> configurationDone(Context& c, Request& request);
    Task<> restart(Context& c, Request& request);
    Task<> terminate(Context& c, Request& request);
    Task<> disconnectClient(Context& c, Request& request);

    void configure(const LaunchConfig& config);
    Task<> launchJob(Context& c, QString verb);
    Task<> killJob(Context& c);
    Task<> endJob(Context& c);
    void beginEnding();
    void onJobFinished();
    void sendTerminated();
    void leave();

    Adapter& m_adapter;
    replay::UsesAll m_session;
    StopReporter& m_stops;
    bool m_started = false;
    bool m_clientReady = false;
    bool m_ending = false;
    bool m_terminated = false;
};

} // namespace stopline::app::dap
