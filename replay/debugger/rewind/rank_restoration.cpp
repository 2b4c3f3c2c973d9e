#include "replay/debugger/rewind/rank_restoration.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <utility>

namespace stopline::replay {

void RankRestoration::expect(const Recording& recording, std::set<RankId> ranks) {
    m_recording = &recording;
    m_expected = std::move(ranks);
}

void RankRestoration::start(const RewindRequest& request) {
    STOPLINE_ASSERT(!m_expected.empty(), "a restoration expects a rank");
    std::vector<Target> targets = request.from;
    for (const RankId rank : m_expected) {
        targets.at(std::size_t(rank.value())) = request.to.at(std::size_t(rank.value()));
    }
    m_approach = new Approach(*m_recording, targets, this);
    m_approach->acceptFailures();
    for (int i = 0; i < std::ssize(targets); ++i) {
        if (!m_expected.contains(RankId(i))) {
            m_approach->leaveOut(RankId(i));
        }
    }
    connect(m_approach, &Approach::progressed, this, &Rewinder::progressed);
    connect(m_approach, &Approach::silent, this, &Rewinder::silent);
    connect(m_approach, &Approach::finished, this, [this](const RewindOutcome& outcome) {
        std::exchange(m_approach, nullptr)->deleteLater();
        emit finished(outcome);
    });
    emit started();
}

QString RankRestoration::progress() const {
    return tr("restoring %1").arg(rankListText(QVector<RankId>(m_expected.begin(), m_expected.end())));
}

void RankRestoration::pass(void (Approach::*step)(RankProcess*), RankProcess* rank) {
    if (m_expected.contains(rank->rank())) {
        (m_approach->*step)(rank);
    }
}

} // namespace stopline::replay
