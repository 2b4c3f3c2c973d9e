#include "app/dispatch/run_tracker.h"

#include "app/dispatch/rank_lists.h"
#include "replay/session/session_parts.h"

namespace stopline::app {

using namespace replay;

bool hasEnded(RankPhase phase) {
    return phase == RankPhase::Exited || phase == RankPhase::Failed || phase == RankPhase::Lost;
}

bool jobIsGone(const Session& session) {
    return !session.jobExists() && session.parts().ranks.job() == nullptr;
}

RunTracker::RunTracker(Session& session) : m_session(session) {
    connect(&session, &Session::rankChanged, this, &RunTracker::noteRank);
    connect(&session, &Session::ranksChanged, this, &RunTracker::noteAllRanks);
    connect(&session, &Session::stopped, this, [this] {
        m_stayed = m_stayed || !m_resuming.empty();
        m_resuming.clear();
        m_launching = showsPreviousJob();
    });
    connect(&session, &Session::jobEnded, this, [this] {
        m_resuming.clear();
        m_launching = showsPreviousJob();
    });
    connect(&session, &Session::operationFinished, this, [this](bool ok) {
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
    m_launchesBefore = m_session.launches();
    m_begun = false;
}

void RunTracker::expectResume() {
    clearResume();
    for (const RankId rank : focusRanks(m_session)) {
        if (m_session.rank(rank).phase == RankPhase::Stopped) {
            m_resuming.insert(rank);
            m_moved << rank;
        }
    }
}

void RunTracker::expectOperation() {
    m_operationInLaunch = m_session.launches();
}

bool RunTracker::neverBegan() const {
    if (m_begun || m_launching) {
        return false;
    }
    const QVector<RankId> all = allRanks(m_session);
    const auto ended = [this](RankId rank) { return hasEnded(m_session.rank(rank).phase); };
    return !m_session.jobExists() || (!all.isEmpty() && std::ranges::all_of(all, ended));
}

bool RunTracker::showsPreviousJob() const {
    return m_launching && m_session.launches() == m_launchesBefore;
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
    const RankView view = m_session.rank(rank);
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
