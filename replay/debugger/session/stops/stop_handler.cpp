#include "replay/debugger/session/stops/stop_handler.h"

#include "replay/debugger/job/library_fault.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/gathered_signals.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/program_io.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/trace_follower.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "replay/debugger/session/stops/early_exits.h"
#include "replay/debugger/session/stops/rank_targets.h"
#include "replay/debugger/session/stops/run_to_line.h"
#include "replay/debugger/session/stops/stop_locator.h"
#include "replay/model/describe/words.h"

#include <QPointer>

namespace stopline::replay {

StopHandler::StopHandler(Core& core, RecordSystem& record, RankTargets& targets, StopLocator& locator,
                         EarlyExits& exits, CommandTracker& tracker, RunToLine& runToLine)
    : m_events(core.events), m_gathered(core.gathered), m_ranks(core.ranks), m_rewind(core.rewind),
      m_notices(core.notices), m_targets(targets), m_locator(locator), m_exits(exits),
      m_follower(record.follower), m_tracker(tracker), m_runToLine(runToLine), m_io(record.io) {}

void StopHandler::onArrived(RankProcess* rank) {
    rank->look([this, guarded = QPointer<RankProcess>(rank)] {
        if (!guarded || m_ranks.current(guarded->rank()) != guarded) {
            return;
        }
        if (m_rewind.moving()) {
            m_rewind.active()->arrived(guarded);
        } else if (!guarded->view().past) { // that one is released once gdb has joined it
            guarded->release();
        }
    });
}

void StopHandler::onStopped(RankProcess* rank) {
    emit stopping(rank);
    m_runToLine.leave(rank);
    askFaultyPart(*rank, [this, guarded = QPointer<RankProcess>(rank)](trace::LibraryPart part) {
        if (guarded && part != trace::LibraryPart::None) {
            const trace::FaultWords& words = trace::kFaultWords.at(std::size_t(part));
            m_notices.say(
                Severity::Error,
                QStringLiteral("Rank %1 %2").arg(rankText(guarded->rank()), QLatin1String(words.text)),
                QLatin1String(words.remedy));
        }
    });
    m_locator.locate(rank, [this, rank] { onLocated(rank); });
}

QString StopHandler::whyMpiWasNotCalled(RankProcess* rank) const {
    // The dynamic loader, a shell and an interpreter all print their reason last.
    const QString last =
        QString::fromLocal8Bit(m_io.output(rank->rank()).right(1000)).trimmed().section(u'\n', -1);
    const bool failed = rank->view().exitCode != 0;
    if (rank->link()->status().mpiLinked || (failed && last.isEmpty())) {
        return QStringLiteral("Nothing was recorded. Its output may tell why it ended early.");
    }
    if (failed) {
        return QStringLiteral("It failed before MPI was loaded. Its last output: %1").arg(last);
    }
    return QStringLiteral(
        "The program is not linked with MPI, or statically: Stopline records calls of a "
        "shared MPI library only. A wrapper or a container must pass LD_PRELOAD on: see `stopline doctor`.");
}

void StopHandler::onEnded(RankProcess* rank) {
    emit ending(rank);
    m_locator.forget(rank->rank());
    m_runToLine.leave(rank);
    m_targets.remember(rank);
    emit m_events.rankChanged(rank->rank());
    m_gathered.send(GatheredSignals::Signal::VerbsChanged);
    if (m_ranks.isExternal()) {
        m_tracker.noteStopOf(*rank);
        return;
    }
    const RankView& view = rank->view();
    const bool byItself = view.phase == RankPhase::Exited && view.exitSignal == 0;
    if (byItself && view.place.event.value() == 0 && !m_rewind.moving() &&
        m_notices.firstTime(QStringLiteral("no events %1").arg(rank->rank().value()))) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("Rank %1 %2 without calling MPI_Init.")
                          .arg(rankText(rank->rank()))
                          .arg(stateText(view)),
                      whyMpiWasNotCalled(rank));
    }
    if (m_rewind.moving()) {
        m_rewind.active()->ended(rank);
        return;
    }
    m_exits.onLeft(rank);
    m_tracker.noteStopOf(*rank);
}

void StopHandler::showAgain(RankProcess* rank, const RankArrival& stop) {
    m_locator.locate(rank, [this, rank, stop] {
        m_targets.rememberArrival(rank, stop);
        show(rank);
    });
}

void StopHandler::showLaterUnless(RankProcess* rank, const std::function<bool()>& hides) {
    m_locator.awaitGdb(rank, [this, rank, hides] {
        if (m_rewind.moving() || !hides()) {
            show(rank);
        }
    });
}

void StopHandler::onLocated(RankProcess* rank) {
    m_targets.remember(rank);
    if (m_rewind.moving() || !m_interceptor || !m_interceptor(rank)) {
        show(rank);
    }
}

void StopHandler::show(RankProcess* rank) {
    emit m_events.rankChanged(rank->rank());
    m_gathered.send(GatheredSignals::Signal::VerbsChanged);
    if (m_rewind.moving()) {
        m_rewind.active()->stopped(rank);
        return;
    }
    const StopWhy why = rank->view().why;
    if (m_exits.bringsDown(rank)) {
        // The job has come to its end here: keep everything as it is at this moment, to be looked at.
        for (RankProcess* other : m_ranks.processes()) {
            if (other != rank && !other->stopped()) {
                other->pause();
            }
        }
    }
    if (why == StopWhy::ExitNoFinalize) {
        m_exits.onLeaving(rank);
    }
    m_follower.lookSoon();
    m_tracker.noteStopOf(*rank);
}

} // namespace stopline::replay
