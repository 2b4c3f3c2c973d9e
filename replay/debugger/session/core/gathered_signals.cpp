#include "replay/debugger/session/core/gathered_signals.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_events.h"

#include <QElapsedTimer>

namespace stopline::replay {

namespace {

constexpr int kMostRanksToldSingly = 64;
constexpr int kShortestGatheringMs = 100;
/// The receivers get about a tenth of the time.
constexpr int kGatheringPerSending = 10;

} // namespace

GatheredSignals::GatheredSignals(SessionEvents& events, const RankTable& ranks)
    : m_events(events), m_ranks(ranks) {
    m_timer.setSingleShot(true);
    m_timer.setInterval(kShortestGatheringMs);
    m_timer.callOnTimeout([this] { flush(); });
}

bool GatheredSignals::isJobLarge() const {
    return m_ranks.count() > kMostRanksToldSingly;
}

void GatheredSignals::send(Signal signal) {
    m_due |= signal;
    if (!isJobLarge()) {
        flush();
    } else if (!m_timer.isActive()) {
        m_timer.start();
    }
}

void GatheredSignals::flush() {
    const QFlags<Signal> due = std::exchange(m_due, {});
    if (!due) {
        return;
    }
    m_timer.stop();
    QElapsedTimer sending;
    sending.start();
    if (due.testFlag(Signal::TimelineChanged)) {
        emit m_events.timelineChanged();
    }
    if (due.testFlag(Signal::VerbsChanged)) {
        emit m_events.verbsChanged();
    }
    if (due.testFlag(Signal::BreakpointsChanged)) {
        emit m_events.breakpointsChanged();
    }
    m_timer.setInterval(std::max(kShortestGatheringMs, kGatheringPerSending * int(sending.elapsed())));
}

} // namespace stopline::replay
