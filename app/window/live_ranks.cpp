#include "app/window/live_ranks.h"

#include <QElapsedTimer>

namespace stopline::app {

using namespace replay;

namespace {

bool moves(RankPhase phase) {
    return phase == RankPhase::Starting || phase == RankPhase::Running || phase == RankPhase::Holding;
}

} // namespace

LiveRanks::LiveRanks(Access session, QObject* parent) : QObject(parent), m_session(session) {
    m_timer.setInterval(kPeriodMs);
    connect(&m_timer, &QTimer::timeout, this, &LiveRanks::tick);
    for (const auto signal : {&SessionEvents::ranksChanged, &SessionEvents::verbsChanged, &SessionEvents::operationChanged}) {
        connect(session.events(), signal, this, &LiveRanks::schedule);
    }
    connect(session.events(), &SessionEvents::rankChanged, this, &LiveRanks::schedule);
    schedule();
}

void LiveRanks::schedule() {
    if (m_session.ranks().jobExists() && !m_timer.isActive()) {
        m_timer.start();
    }
}

void LiveRanks::tick() {
    QElapsedTimer work;
    work.start();
    const int count = m_session.ranks().rankCount();
    m_seen.resize(static_cast<std::size_t>(count));
    bool differs = false;
    bool anyMoves = false;
    constexpr int kMostLooks = 256; // the other ranks wait for the next tick
    int looks = 0;
    for (int i = 0; i < count; ++i) {
        const RankId rank{i};
        const RankBrief view = m_session.ranks().liveBrief(rank);
        Seen& seen = m_seen[static_cast<std::size_t>(i)];
        anyMoves = anyMoves || moves(view.phase);
        const bool same =
            seen.place == view.place && seen.phase == view.phase && seen.insideMpi == view.insideMpi;
        const bool named = (same && seen.named) || (view.place.inside && !m_session.ranks().live(rank).callName.isEmpty());
        differs = differs || !same || named != seen.named;
        if (!same) {
            seen = {view.place, view.phase, view.insideMpi, named, false};
            continue;
        }
        seen.named = named;
        if (view.phase != RankPhase::Running || !view.place.inside || named || seen.asked || looks == kMostLooks) {
            continue;
        }
        const Timeline& timeline = m_session.recording().timeline();
        const quint64 known = i < timeline.rankCount() ? timeline.lastEvent(rank).value() : 0;
        if (view.place.event.value() > known && view.place.event.value() - known <= kMostToRead) {
            seen.asked = true;
            ++looks;
            m_session.ranks().lookAt(rank);
        }
    }
    if (differs) {
        emit changed();
    }
    // A tick and its receivers look at every rank. In a large job, they get a tenth of the time.
    constexpr int kPeriodPerWork = 10;
    m_timer.setInterval(std::max(kPeriodMs, kPeriodPerWork * int(work.elapsed())));
    if (!m_session.ranks().jobExists() || !anyMoves) {
        m_timer.stop();
    }
}

} // namespace stopline::app
