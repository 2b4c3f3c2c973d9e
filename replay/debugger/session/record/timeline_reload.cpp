#include "replay/debugger/session/record/timeline_reload.h"

#include "replay/debugger/job/rank_turns.h"
#include "replay/model/timeline/background.h"

#include <QDeadlineTimer>

#include <utility>

namespace stopline::replay {

TimelineReload::TimelineReload(std::unique_ptr<Recording> empty, const std::vector<RankProcess*>& ranks,
                               const std::vector<RankProcess*>& fetched,
                               std::function<std::vector<KeptRange>()> kept, std::function<void()> done)
    : m_recording(std::move(empty)), m_fetching(fetched.size()), m_kept(std::move(kept)),
      m_done(std::move(done)) {
    for (RankProcess* rank : ranks) {
        m_unread.push_back({.rank = rank->rank(), .process = rank, .kept = nullptr});
    }
    m_recording->setPartial(true);
    m_turn.setSingleShot(true);
    connect(&m_turn, &QTimer::timeout, this, &TimelineReload::work);
    if (fetched.empty()) {
        QTimer::singleShot(0, this, &TimelineReload::onFetched);
    }
    visitInTurns(fetched, this, [this](RankProcess& rank) {
        rank.fetch([self = QPointer(this)](bool /*ok*/) {
            if (self && --self->m_fetching == 0) {
                QTimer::singleShot(0, self, &TimelineReload::onFetched);
            }
        });
    });
}

void TimelineReload::onFetched() {
    const std::vector<KeptRange> ranges = m_kept();
    if (ranges.empty()) {
        work();
        return;
    }
    for (const KeptRange& range : ranges) {
        m_keptEnds[range.rank] = range.trace->lastEvent();
    }
    for (UnreadRank& unread : m_unread) {
        if (unread.process && m_keptEnds.contains(unread.rank)) {
            m_serials[unread.rank] = unread.process->link()->traceSerial();
            unread.process = nullptr;
        }
    }
    m_cutter = inBackground<std::jthread>([this, ranges](const std::stop_token& stop) {
        cutRanges(ranges, stop);
        QMetaObject::invokeMethod(this, &TimelineReload::work, Qt::QueuedConnection);
    });
}

void TimelineReload::cutRanges(const std::vector<KeptRange>& ranges, const std::stop_token& stop) {
    const auto isCancelled = [&stop] { return stop.stop_requested(); };
    for (auto range = ranges.begin(); range != ranges.end() && !isCancelled(); ++range) {
        KeptTrace::Events events =
            range->events == 0 ? range->trace->all() : range->trace->last(range->events, isCancelled);
        if (!events) {
            m_error = QString::fromStdString(events.error());
            m_unread.clear();
            return;
        }
        m_unread.push_back({.rank = range->rank,
                            .process = nullptr,
                            .kept = std::make_unique<trace::RankImage>(std::move(*events))});
    }
}

bool TimelineReload::readPiece(const UnreadRank& unread) {
    constexpr std::size_t kEventsAtOnce = 1U << 15U;
    constexpr std::chrono::milliseconds kLongestPiece{10};
    const trace::RankImage* image = unread.kept.get();
    if (unread.process) {
        const agent::AgentLink& link = *unread.process->link();
        // If the trace has started anew meanwhile, the next load reads it.
        if (m_serials.try_emplace(unread.rank, link.traceSerial()).first->second == link.traceSerial()) {
            image = &link.image();
        }
    }
    if (image == nullptr || image->header.empty()) {
        return true;
    }
    // A fault has been reported with the rank's last events, or PartialLoader notices that these are missing.
    const QString fault = m_recording->read(unread.rank, *image, kEventsAtOnce);
    const bool isTaken = m_recording->take(unread.rank, kLongestPiece).all;
    return isTaken && (!m_recording->behind(unread.rank) || !fault.isEmpty());
}

void TimelineReload::work() {
    constexpr std::chrono::milliseconds kLongestTurn{15};
    // Ranks take turns, so that both halves of a message arrive before its page is compressed.
    for (const QDeadlineTimer turn(kLongestTurn); !m_unread.empty() && !turn.hasExpired();) {
        UnreadRank unread = std::move(m_unread.front());
        m_unread.pop_front();
        if (!readPiece(unread)) {
            m_unread.push_back(std::move(unread));
        }
    }
    // The check visits every rank, so a large job gets it less often.
    constexpr int kRanksPerSkippedTurn = 512;
    if (--m_turnsToCheck <= 0 || m_unread.empty()) {
        m_turnsToCheck = m_recording->timeline().rankCount() / kRanksPerSkippedTurn;
        if (m_recording->startDue()) {
            (void)m_recording->startAnew();
        }
    }
    if (m_unread.empty()) {
        std::exchange(m_done, nullptr)();
    } else {
        m_turn.start(0);
    }
}

} // namespace stopline::replay
