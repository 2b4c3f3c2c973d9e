#include "replay/debugger/session/search/operation/waiting_queries.h"

#include <QPointer>
#include <QTimer>

#include <algorithm>
#include <utility>

namespace stopline::replay {

void WaitingQueries::add(RankId rank, std::function<void()> send) {
    m_waiting.push_back({rank, std::move(send)});
    restoreLater();
}

std::shared_ptr<void> WaitingQueries::noteSent() {
    std::shared_ptr<void> sent = m_sent.lock();
    if (m_sent.expired()) {
        sent = std::shared_ptr<void>(this, [self = QPointer(this)](void*) {
            if (self) {
                self->restoreLater();
            }
        });
        m_sent = sent;
    }
    return sent;
}

void WaitingQueries::clear() {
    m_restoring.clear();
    m_sent.reset();
    std::exchange(m_waiting, {}).clear();
}

/// Later, because a search may ask many ranks at once.
void WaitingQueries::restoreLater() {
    if (!m_waiting.empty()) {
        QTimer::singleShot(0, this, [this] { restoreNext(); });
    }
}

void WaitingQueries::restoreNext() {
    if (m_waiting.empty() || !m_restoring.isEmpty() || !m_sent.expired()) {
        return;
    }
    for (const Query& query : m_waiting) {
        if (!m_restoring.contains(query.rank)) {
            m_restoring << query.rank;
        }
    }
    m_restore(QVector<RankId>(m_restoring), [this] { sendToRestored(); });
}

/// The first rank's queries are sent in any case, so that each round makes progress.
void WaitingQueries::sendToRestored() {
    const QVector<RankId> tried = std::exchange(m_restoring, {});
    for (Query& query : std::exchange(m_waiting, {})) {
        if (m_ranks.isLone(query.rank) || tried.indexOf(query.rank) == 0) {
            query.send();
        } else {
            m_waiting.push_back(std::move(query));
        }
    }
    restoreLater();
}

} // namespace stopline::replay
