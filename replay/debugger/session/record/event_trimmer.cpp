#include "replay/debugger/session/record/event_trimmer.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/timeline.h"

#include <QString>
#include <QTimer>
#include <QVector>

#include <algorithm>
#include <utility>

namespace stopline::replay {

EventTrimmer::EventTrimmer(Core& core, CurrentRecording& recording, StoplineSelection& selection,
                           ExecutionStore& executions, TraceFollower& follower)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices), m_recording(recording),
      m_selection(selection), m_executions(executions), m_follower(follower) {}

void EventTrimmer::check(RankId rank) {
    schedule();
    const quint64 first = m_recording.timeline().firstEvent(rank).value();
    if (first > 1 && !m_recording.timeline().isPartial() &&
        m_notices.firstTime(QStringLiteral("start %1").arg(rank.value()))) {
        m_notices.say(Severity::Info,
                      QStringLiteral("The history of rank %1 starts at event %2; older events are gone.")
                          .arg(rankText(rank))
                          .arg(first),
                      QStringLiteral("Event numbers do not change. To keep more events, raise --keep (the "
                                     "trace buffer of a rank), --history-events or --history-size."));
    }
}

void EventTrimmer::flush() {
    if (!std::exchange(m_startingAnew, false) || !m_recording.get().startDue()) {
        return;
    }
    m_follower.forget();
    std::unique_ptr<Recording> before = m_recording.edit().startAnew();
    m_selection.clear();
    emit m_events.timelineReplaced();
    emit m_events.stoplineChanged();
    if (before != nullptr) {
        keepEarlier(std::move(before));
    }
    for (int rank = 0; rank < m_ranks.count(); ++rank) {
        check(RankId(rank));
    }
}

void EventTrimmer::flushFor(RankId rank) {
    if (rank.value() < m_recording.timeline().rankCount() &&
        m_recording.get().executed(rank) > m_recording.timeline().lastEvent(rank)) {
        flush();
    }
}

void EventTrimmer::schedule() {
    // flush() decides, once for many ranks: the decision takes time in proportion to their number.
    if (m_startingAnew) {
        return;
    }
    m_startingAnew = true;
    constexpr int kRanksPerMs = 128;
    QTimer::singleShot(m_ranks.count() / kRanksPerMs, this, &EventTrimmer::flush);
}

void EventTrimmer::keepEarlier(std::unique_ptr<Recording> before) {
    const Timeline& was = before->timeline();
    const Timeline& is = m_recording.timeline();
    QVector<int> who;
    QString first;
    for (int i = 0; i < std::min(was.rankCount(), is.rankCount()); ++i) {
        const RankId rank(i);
        const EventIndex from = is.unreadFrom(rank);
        if (from.value() == 0 || from.value() != was.lastEvent(rank).value() + 1) {
            continue;
        }
        m_notices.firstTime(QStringLiteral("start %1").arg(i)); // the warning below covers it
        first = first.isEmpty()
                    ? QStringLiteral("event %1 of rank %2").arg(from.value() - 1).arg(rankText(rank))
                    : first;
        who << i;
    }
    if (who.isEmpty()) {
        return;
    }
    KeptExecution kept = m_executions.snapshot();
    kept.head = {
        m_executions.newNumber(),
        m_executions.shown().number,
        QStringLiteral("what was read of execution %1 up to %2").arg(m_executions.shown().number).arg(first),
        {},
        {},
        QStringLiteral("goes on in execution %1, with a gap").arg(m_executions.shown().number)};
    kept.recording = std::move(before);
    kept.part = true;
    const int number = kept.head.number;
    m_executions.keep(std::move(kept));
    const bool there = m_executions.find(number) != nullptr;
    if (m_notices.firstTime(QStringLiteral("gap %1").arg(who.front()))) {
        const RankId rank(who.front());
        m_notices.say(
            Severity::Warning,
            QStringLiteral("Events %1 to %2 of rank %3 were overwritten before they were read%4; the "
                           "diagram continues after them.")
                .arg(is.unreadFrom(rank).value())
                .arg(is.firstEvent(rank).value() - 1)
                .arg(rankText(rank),
                     who.size() == 1
                         ? QString()
                         : QStringLiteral(", and so were events of %1 other ranks").arg(who.size() - 1)),
            (there ? QStringLiteral("The earlier events are kept as execution %1 (see Executions). ")
                         .arg(number)
                   : QStringLiteral("The earlier events were dropped to stay within --history-events. ")) +
                QStringLiteral("To lose fewer events, switch Follow on, or raise --keep."));
    }
    emit m_events.executionsChanged();
}

} // namespace stopline::replay
