#include "replay/debugger/session/stops/rank_starter.h"

#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/language/language.h"
#include "replay/debugger/session/stops/breakpoint_table.h"
#include "replay/debugger/session/stops/command_tracker.h"
#include "tracelib/format/control/python_stops.h"

#include <QPointer>

namespace stopline::replay {

RankStarter::RankStarter(Core& core, BreakpointTable& breakpoints, CommandTracker& tracker)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_breakpoints(breakpoints), m_tracker(tracker),
      m_job(core.job, [this](const JobStart& how) { return std::make_shared<JobState>(m_ranks, how); }) {}

RankStarter::JobState::JobState(const RankTable& ranks, const JobStart& how)
    : firstToGo([&ranks] { return ranks.firstCount(); }, [&ranks](RankId rank) { return ranks.live(rank); }),
      forJourney(!how.targets.empty()) {}

void RankStarter::setStopAtStart(bool stop) {
    m_stopAtStart = stop;
    m_stopAtFirstLine = false;
}

/// gdb slows down imports, so it comes before MPI_Init only if there may be a stop.
void RankStarter::configure(agent::RankConfig& config) const {
    const auto mayBeInPython = [](const UserBreakpoint& one) {
        const LanguageId language = languageOfFile(one.location.section(u':', 0, 0));
        return one.enabled && (one.kind == BreakpointKind::Line || one.kind == BreakpointKind::Log) &&
               (language == LanguageId::Python || language == LanguageId::Unknown);
    };
    const bool early =
        !m_rewind.moving() &&
        (m_stopAtStart ? m_stopAtFirstLine : std::ranges::any_of(m_breakpoints.list(), mayBeInPython));
    config.alsoNoted |= trace::kDebugsPython | (early ? trace::kPythonFromStart : 0);
    const auto isInPython = [](const UserBreakpoint& one) {
        return languageOfFile(one.location.section(u':', 0, 0)) == LanguageId::Python;
    };
    if (std::ranges::any_of(m_breakpoints.list(), isInPython)) {
        config.alsoNoted |= trace::kEmbeddedPython;
    }
}

void RankStarter::onAdded(RankProcess* rank) {
    if (m_rewind.moving()) {
        m_rewind.active()->add(rank);
    } else if (m_job->pauseComing) {
        rank->pause();
    }
    m_job->firstToGo.onCome();
}

void RankStarter::onJoined(RankProcess* rank) {
    if (m_rewind.moving()) {
        m_rewind.active()->joined(rank);
        return;
    }
    if (rank->view().past) { // it takes over a command, at its stop function
        rank->release();
        rank->letGo();
        return;
    }
    if (m_job->forJourney) { // which was cancelled before this one had come: nobody has asked for a run
        rank->keep();
        m_tracker.noteStop();
        return;
    }
    // First, so that breakpoints in them bind.
    rank->gdb()->postAs(mi::Deferred::Patient,
                        [rank] { rank->gdb()->loadUserLibraries([](const Status&) {}); });
    m_breakpoints.applyTo(rank, [this, guarded = QPointer<RankProcess>(rank)] {
        if (!guarded || guarded->ended()) {
            return;
        }
        if (guarded->stopped()) {
            return; // paused meanwhile
        }
        // Who asks for a start is to see the beginning of the run; what is spawned in it stops where there
        // are breakpoints.
        const bool first = guarded->rank().value() < m_ranks.firstCount();
        const auto stopHere = [this, guarded] {
            guarded->look([this, guarded] {
                if (guarded && !guarded->ended() && !guarded->stopped()) {
                    guarded->keep();
                    m_tracker.noteStop();
                }
            });
        };
        if (!m_breakpoints.holdsAtStart(guarded) && !(m_stopAtStart && first)) {
            if (first && !m_ranks.alone()) {
                m_job->firstToGo.add(guarded);
            } else {
                guarded->letGo();
            }
        } else if (guarded->link()->status().mpiLinked || isScriptBeforeInit(*guarded)) {
            guarded->runToMain(
                stopHere); // a stripped program has no `main`, and stays before its constructors
        } else {           // one that loads MPI late has long been in main: it is known from MPI_Init on
            stopHere();
        }
    });
}

} // namespace stopline::replay
