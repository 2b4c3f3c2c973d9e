#include "app/dispatch/run_tracker.h"

#include "app/dispatch/rank_lists.h"

namespace stopline::app {

using namespace replay;

bool hasEnded(RankPhase phase) {
    return phase == RankPhase::Exited || phase == RankPhase::Failed || phase == RankPhase::Lost;
}

bool jobIsGone(Uses<RankApi> session) {
    return !session.ranks().jobExists() && !session.ranks().hasLauncher();
}

RunTracker::RunTracker(Access session) : m_session(session) {
    connect(session.events(), &SessionEvents::rankChanged, this, &RunTracker::noteRank);
    connect(session.events(), &SessionEvents::ranksChanged, this, &RunTracker::noteAllRanks);
    connect(session.events(), &SessionEvents::stopped, this, [this] {
        m_stayed = m_stayed || !m_resuming.empty();
        m_resuming.clear();
        m_launching = showsPreviousJob();
    });
    connect(session.events(), &SessionEvents::jobEnded, this, [this] {
        m_resuming.clear();
        m_launching = showsPreviousJob();
    });
    connect(session.events(), &SessionEvents::operationFinished, this, [this](bool ok) {
        m_operationInLaunch.reset();
        if (!ok && showsPreviousJob()) { // the launch has been given up
            m_launching = false;
        }
    });
    noteAllRanks();
}

void RunTracker::clearResume() {
    m_resuming.clear();
    m_moved.clear();
    m_stayed = false;
}

void RunTracker::expectLaunch() {
    clearResume();
    m_launching = true;
    m_launchesBefore = m_session.job().launches();
    m_begun = false;
    emit changed();
}

void RunTracker::expectResume() {
    clearResume();
    for (const RankId rank : focusRanks(m_session)) {
        if (m_session.ranks().brief(rank).phase == RankPhase::Stopped) {
            m_resuming.insert(rank);
            m_moved << rank;
        }
    }
    emit changed();
}

void RunTracker::expectOperation() {
    m_operationInLaunch = m_session.job().launches();
    emit changed();
}

void RunTracker::dropLaunch() {
    m_launching = false;
    emit changed();
}

void RunTracker::dropResume() {
    m_resuming.clear();
    emit changed();
}

void RunTracker::setActing(bool acting) {
    m_acting = acting;
    emit changed();
}

void RunTracker::setAsking(bool asking) {
    m_asking = asking;
    emit changed();
}

bool RunTracker::neverBegan() const {
    if (m_begun || m_launching) {
        return false;
    }
    const QVector<RankId> all = allRanks(m_session);
    const auto ended = [this](RankId rank) { return hasEnded(m_session.ranks().brief(rank).phase); };
    return !m_session.ranks().jobExists() || (!all.isEmpty() && std::ranges::all_of(all, ended));
}

bool RunTracker::showsPreviousJob() const {
    return m_launching && m_session.job().launches() == m_launchesBefore;
}

void RunTracker::noteAllRanks() {
    for (const RankId rank : allRanks(m_session)) {
        noteRank(rank);
    }
}

void RunTracker::noteRank(RankId rank) {
    if (showsPreviousJob()) {
        return;
    }
    const RankBrief view = m_session.ranks().brief(rank);
    const RankPhase phase = view.phase;
    // A rank that a signal ended before it was seen running was taken down with a failed launch.
    m_begun = m_begun || phase == RankPhase::Running || phase == RankPhase::Holding ||
              phase == RankPhase::Stopped || (phase == RankPhase::Exited && view.exitSignal == 0);
    if (phase != RankPhase::Stopped) {
        m_resuming.erase(rank);
    }
    if (phase != RankPhase::NotStarted) {
        m_launching = false;
    }
}

} // namespace stopline::app
