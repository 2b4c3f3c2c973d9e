#pragma once

#include "app/dap/lifecycle.h"

namespace stopline::app::dap {

/// Maps the requests that resume and pause to verbs. These act on the focus, whichever thread is named. The
/// server owns it.
class RunRequests {
  public:
    RunRequests(Adapter& adapter, StopReporter& stops, Lifecycle& lifecycle);

  private:
    Task<> resume(QString verb, Context& c, Request& request);
    Task<> pause(Context& c, Request& request);
    void select(RankId rank);
    void perform(const QString& verb);

    Adapter& m_adapter;
    replay::UsesAll m_session;
    StopReporter& m_stops;
    Lifecycle& m_lifecycle;
    QPointer<Invocation> m_current; ///< A step lasts for as long as one of its ranks is blocked.
};

} // namespace stopline::app::dap
