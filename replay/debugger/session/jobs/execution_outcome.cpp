#include "replay/debugger/session/jobs/execution_outcome.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

#include <QStringList>
#include <QVector>

#include <algorithm>
#include <utility>
#include <vector>

namespace stopline::replay {

namespace {

bool isOver(const RankView& view) {
    return view.phase == RankPhase::Exited || view.phase == RankPhase::Lost ||
           view.phase == RankPhase::Failed;
}

/// "ranks 0-2 wait in MPI"
QString saidOf(const QVector<RankId>& ranks, const QString& what) {
    return QStringLiteral("%1 %2").arg(rankListText(ranks), what);
}

} // namespace

ExecutionOutcome::ExecutionOutcome(Core& core, RecordSystem& record, StopSystem& stops)
    : m_ranks(core.ranks), m_views(stops.views), m_departures(record.departures),
      m_executions(record.executions) {}

QString ExecutionOutcome::text() const {
    if (!m_executions.shown().outcome.isEmpty()) {
        return m_executions.shown().outcome;
    }
    QString ranksDo = ofRanks();
    if (m_executions.shown().end.isEmpty()) {
        return ranksDo;
    }
    return m_ranks.anyoneLives() ? QStringLiteral("%1; now %2").arg(m_executions.shown().end, ranksDo)
                                 : m_executions.shown().end;
}

QString ExecutionOutcome::ofRanks() const {
    Standing now = standing();
    if (now.othersRun) {
        now.parts << QStringLiteral("still running");
    }
    return now.parts.join(QStringLiteral("; "));
}

ExecutionOutcome::Standing ExecutionOutcome::standing() const {
    std::vector<std::pair<QString, QVector<RankId>>> bad; // by what is said of them, in the order of ranks
    const auto add = [&bad](RankId rank, const QString& what) {
        const auto at =
            std::find_if(bad.begin(), bad.end(), [&what](const auto& one) { return one.first == what; });
        (at == bad.end() ? bad.emplace_back(what, QVector<RankId>()) : *at).second << rank;
    };
    const bool lives = m_ranks.anyoneLives();
    QVector<RankId> inside;
    bool anyEnded = false;
    bool anyFree = false;
    bool anyRuns = false;
    const auto noteLiving = [&](RankId rank, const RankBrief& state) {
        anyRuns = anyRuns || state.phase != RankPhase::Stopped;
        if (state.insideMpi) {
            inside << rank;
        } else {
            anyFree = true;
        }
    };
    for (int i = 0; i < m_ranks.count(); ++i) {
        // Most ranks of a large job run or are paused, and need no text.
        if (const RankBrief brief = m_views.brief(RankId(i));
            brief.phase == RankPhase::Running ||
            (brief.phase == RankPhase::Stopped && brief.why == StopWhy::Paused)) {
            noteLiving(RankId(i), brief);
            continue;
        }
        const RankView view = m_views.view(RankId(i));
        const bool endedBadly = view.phase == RankPhase::Exited
                                    ? (view.exitSignal != 0 || view.exitCode != 0) && !view.endedWithJob
                                    : isOver(view);
        if (stoppedByFailure(view) || endedBadly) {
            add(view.rank, stateText(view));
        }
        anyEnded = anyEnded || view.phase == RankPhase::Exited;
        if (isOver(view) || stoppedByFailure(view) || view.phase == RankPhase::NotStarted) {
            continue;
        }
        noteLiving(view.rank, RankBrief::of(view));
    }
    QStringList parts;
    for (const auto& [what, who] : bad) {
        parts << saidOf(who, what);
    }
    if (m_departures.departure()) {
        parts << QStringLiteral("departed at event %1 of rank %2")
                     .arg(m_departures.departure()->event.value())
                     .arg(rankText(m_departures.departure()->rank));
    }
    if (!lives) {
        if (parts.isEmpty()) {
            parts << (anyEnded ? QStringLiteral("ended well") : QStringLiteral("not run here"));
        }
        return {parts, false};
    }
    // Where nobody is outside of MPI nobody can make the others go on: those that run are looked at for some
    // time elsewhere.
    if (!anyFree && !inside.isEmpty() && !anyRuns) {
        parts << saidOf(inside,
                        inside.size() == 1 ? QStringLiteral("waits in MPI") : QStringLiteral("wait in MPI"));
        for (const RankId rank : inside) {
            if (const QString held = m_executions.heldText(rank, m_views.brief(rank).place.event);
                !held.isEmpty()) {
                parts << QStringLiteral("rank %1 event %2 is %3")
                             .arg(rankText(rank))
                             .arg(m_views.brief(rank).place.event.value())
                             .arg(held);
            }
        }
    } else if (!anyRuns && bad.empty()) {
        parts << QStringLiteral("stopped");
    }
    return {parts, anyRuns};
}

QString ExecutionOutcome::goneText(RankId rank) const {
    if (rank.value() < 0 || rank.value() >= m_ranks.count() || !m_ranks.alive()) {
        return {};
    }
    const RankView view = m_views.view(rank);
    const bool well = view.phase == RankPhase::Exited && view.exitSignal == 0 && view.exitCode == 0;
    return isOver(view) && (!well || m_ranks.anyoneLives()) ? saidOf({rank}, stateText(view)) : QString();
}

void ExecutionOutcome::noteEnd() {
    const bool anyEnded = std::any_of(m_ranks.lastViews().begin(), m_ranks.lastViews().end(),
                                      [](const RankView& view) { return isOver(view); });
    // A replay that has not gone beyond the recording adds nothing to its outcome.
    const ReplayComparison compared = m_departures.comparison();
    if (compared.again && compared.live.isEmpty() && !m_executions.shown().end.isEmpty()) {
        return;
    }
    if (m_executions.shown().outcome.isEmpty() && anyEnded) { // else the user has ended it
        m_executions.setEnd(ofRanks());
    }
}

void ExecutionOutcome::noteKill() {
    if (!m_ranks.anyoneLives() || !m_executions.shown().outcome.isEmpty()) {
        return;
    }
    if (!m_executions.shown().end.isEmpty()) {
        m_executions.setOutcome(m_executions.shown().end);
        return;
    }
    Standing now = standing();
    if (!now.othersRun) {
        now.parts << QStringLiteral("then ended");
    } else if (now.parts.isEmpty()) {
        now.parts << QStringLiteral("ended while it ran");
    } else {
        now.parts << QStringLiteral("the others ended while they ran");
    }
    m_executions.setOutcome(now.parts.join(QStringLiteral("; ")));
}

} // namespace stopline::replay
