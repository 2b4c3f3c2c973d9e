#include "app/dap/deadlock_guard.h"

#include "replay/analyses/session/api/finding_api.h"

namespace stopline::app::dap {

using namespace replay;

DeadlockGuard::DeadlockGuard(Adapter& adapter, StopReporter& stops) : m_adapter(adapter), m_stops(stops) {
    adapter.session.findings().setWatching(true);
    // No signal tells that ranks were resumed inside a known deadlock.
    connect(&m_timer, &QTimer::timeout, this, &DeadlockGuard::check);
    m_timer.start(std::chrono::milliseconds(250));
}

void DeadlockGuard::check() {
    const UsesAll session = m_adapter.session;
    if (!session.control().operation().isEmpty() || !session.ranks().jobExists()) {
        return;
    }
    const Finding* deadlock = session.findings().deadlock();
    const QString sentence = deadlock != nullptr ? deadlock->text : QString();
    if (std::exchange(m_printed, sentence) != sentence && deadlock != nullptr) {
        m_adapter.client.print(sentence);
    }
    const auto runs = [session](RankId rank) {
        return rank.value() < session.ranks().rankCount() &&
               session.ranks().brief(rank).phase == RankPhase::Running;
    };
    if (deadlock == nullptr || !m_pausing || m_adapter.config.noDebug ||
        std::ranges::none_of(deadlock->ranks, runs)) {
        return;
    }
    const Focus focus = session.ranks().focus();
    session.ranks().setFocus({});
    m_stops.expectPause();
    session.control().pause();
    session.ranks().setFocus(focus);
}

} // namespace stopline::app::dap
