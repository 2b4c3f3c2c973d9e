#pragma once

#include <QTimer>

namespace stopline::replay {

class RankTable;
class SessionEvents;

/// Sends the signals about the whole job that each single rank causes when it starts, stops or ends. Their
/// receivers look at all ranks, so in a large job one signal stands for many ranks. Core owns it.
class GatheredSignals {
  public:
    enum class Signal : std::uint8_t { TimelineChanged = 1, VerbsChanged = 2, BreakpointsChanged = 4 };

    GatheredSignals(SessionEvents& events, const RankTable& ranks);

    [[nodiscard]] bool isJobLarge() const;
    /// A small job gets the signal at once.
    void send(Signal signal);
    /// Sends what has been gathered. Call it before a signal whose receivers need to be up to date.
    void flush();

  private:
    SessionEvents& m_events;
    const RankTable& m_ranks;
    QFlags<Signal> m_due;
    QTimer m_timer;
};

} // namespace stopline::replay
