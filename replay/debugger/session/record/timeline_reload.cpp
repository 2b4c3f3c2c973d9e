#include "replay/debugger/session/record/timeline_reload.h"

#include "replay/debugger/job/rank_turns.h"

#include <QDeadlineTimer>

#include <utility>

namespace stopline::replay {

TimelineReload::TimelineReload(std::unique_ptr<Recording> empty, const std::vector<RankProcess*>& ranks,
                               const std::vector<RankProcess*>& fetched, std::function<void()> done)
    : m_recording(std::move(empty)), m_unread(ranks.begin(), ranks.end()), m_fetching(fetched.size()),
      m_done(std::move(done)) {
    m_recording->setPartial(true);
    m_turn.setSingleShot(true);
    connect(&m_turn, &QTimer::timeout, this, &TimelineReload::work);
    if (fetched.empty()) {
        m_turn.start(0);
    }
    visitInTurns(fetched, this, [this](RankProcess& rank) {
        rank.fetch([self = QPointer(this)](bool /*ok*/) {
            if (self && --self->m_fetching == 0) {
                self->m_turn.start(0);
            }
        });
    });
}

bool TimelineReload::readPiece(const RankProcess& rank) {
    constexpr std::size_t kEventsAtOnce = 1U << 15U;
    constexpr std::chrono::milliseconds kLongestPiece{10};
    const agent::AgentLink& link = *rank.link();
    // If the trace has started anew meanwhile, the next load reads it.
    if (m_serials.try_emplace(rank.rank(), link.traceSerial()).first->second != link.traceSerial() ||
        link.image().header.empty()) {
        return true;
    }
    // TraceIntake reports a fault when it reads the same image.
    const QString fault = m_recording->read(rank.rank(), link.image(), kEventsAtOnce);
    const bool isTaken = m_recording->take(rank.rank(), kLongestPiece).all;
    return isTaken && (!m_recording->behind(rank.rank()) || !fault.isEmpty());
}

void TimelineReload::work() {
    constexpr std::chrono::milliseconds kLongestTurn{15};
    // Ranks take turns, so that both halves of a message arrive before its page is compressed.
    for (const QDeadlineTimer turn(kLongestTurn); !m_unread.empty() && !turn.hasExpired();) {
        const QPointer<RankProcess> rank = m_unread.front();
        m_unread.pop_front();
        if (rank && !readPiece(*rank)) {
            m_unread.push_back(rank);
        }
    }
    if (m_recording->startDue()) {
        (void)m_recording->startAnew();
    }
    if (m_unread.empty()) {
        std::exchange(m_done, nullptr)();
    } else {
        m_turn.start(0);
    }
}

} // namespace stopline::replay
