#include "replay/debugger/session/record/end_monitor.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/model/describe/end_words.h"
#include "replay/model/describe/words.h"

namespace stopline::replay {

namespace {

std::optional<RankEnd> ownEndOf(const RankProcess& rank) {
    const RankView& view = rank.view();
    const bool exited = view.phase == RankPhase::Exited && !view.endedWithJob;
    if (!exited && view.why != StopWhy::MpiError && view.why != StopWhy::Abort) {
        return std::nullopt;
    }
    int waitStatus = -1;
    if (exited) {
        waitStatus = view.exitSignal != 0 ? view.exitSignal : view.exitCode << 8;
    }
    const QByteArray& values = rank.link()->values();
    return rankEndOf({values.constData(), static_cast<std::size_t>(values.size())}, waitStatus,
                     view.place.event);
}

bool repeatsEnd(const RankEnd& recorded, const RankEnd& now) {
    // Recordings of earlier releases hold only the exit code, not its cause.
    const bool mayBeCause =
        now.kind == RankEnd::Kind::MpiError || now.kind == RankEnd::Kind::Abort ||
        (now.kind == RankEnd::Kind::ExitWithoutFinalize && (now.code & 0xff) == recorded.code);
    return now.sameAs(recorded) ||
           (recorded.kind == RankEnd::Kind::Exit && recorded.event == now.event && mayBeCause);
}

} // namespace

EndMonitor::EndMonitor(Core& core, CurrentRecording& recording, DepartureMonitor& departures)
    : m_ranks(core.ranks), m_recording(recording), m_departures(departures) {}

void EndMonitor::check(const RankProcess* rank) {
    const RankId id = rank->rank();
    const std::optional<RankEnd> end =
        m_ranks.live(id) == rank && !m_ranks.killed() ? ownEndOf(*rank) : std::nullopt;
    if (!end || id.value() >= m_recording.timeline().rankCount()) {
        return;
    }
    const RankEnd* recorded = m_recording.timeline().endOf(id);
    const EventIndex last = m_recording.timeline().lastEvent(id);
    if (recorded == nullptr && end->event >= last) {
        m_recording.edit().setEnd(id, *end);
        return;
    }
    if (m_departures.departure() || !m_departures.comparison().again ||
        (recorded != nullptr && repeatsEnd(*recorded, *end))) {
        return;
    }
    Departure found;
    found.rank = id;
    found.event = end->event;
    found.recorded = recorded != nullptr && end->event == last
                         ? rankEndText(*recorded)
                         : QStringLiteral("went on to event %1").arg(last.value());
    found.executed = rankEndText(*end);
    m_departures.depart(
        found,
        {.cause = QStringLiteral("The re-execution departs from the recording: rank %1 %2 at event %3")
                      .arg(rankText(id), found.executed, QString::number(found.event.value())),
         .consequence = QStringLiteral("recorded: %1.").arg(found.recorded)},
        QStringLiteral("The recorded run is kept as an execution of its own."));
}

} // namespace stopline::replay
