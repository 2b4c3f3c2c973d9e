#include "replay/debugger/session/record/trace_intake.h"

#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/launch_settings.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/debugger/session/record/partial_loader.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/host/agent_guard.h"

#include <cerrno>
#include <cstring>

namespace stopline::replay {

TraceIntake::TraceIntake(Core& core, CurrentRecording& recording, DepartureMonitor& departures,
                         const PartialLoader& loader)
    : m_notices(core.notices), m_launch(core.launch), m_recording(recording), m_departures(departures),
      m_loader(loader) {}

bool TraceIntake::take(RankProcess* rank, std::size_t most, std::chrono::microseconds budget, bool& grown) {
    const EventIndex before = m_recording.timeline().lastEvent(rank->rank());
    if (const agent::RankStatus& status = rank->link()->status();
        status.event.value() > 0 && !status.mpiLinked) {
        m_recording.edit().setSitesMoved(); // an interpreter's caches affect where it loads its MPI module
    }
    const QString error = m_loader.hasReadKeptTrace(rank->rank())
                              ? QString()
                              : m_recording.edit().read(rank->rank(), rank->link()->image(), most);
    if (!m_loader.needsBlocks()) {
        rank->link()->releaseBlocks(m_recording.get().blocksRead(rank->rank()));
    }
    const Recording::Taken taken = m_recording.edit().take(rank->rank(), budget);
    const bool all = taken.all && (!m_recording.get().behind(rank->rank()) || !error.isEmpty());
    if (all) {
        reportFault(rank, error);
    }
    grown = grown || m_recording.timeline().lastEvent(rank->rank()) != before;
    if (taken.difference) {
        m_departures.onDifference(*taken.difference);
    }
    m_departures.checkValues(rank);
    m_departures.sayLive();
    if (m_recording.get().outside()) {
        sayOutside(*m_recording.get().outside());
    }
    emit pieceTaken(rank->rank());
    return all;
}

void TraceIntake::reportFault(RankProcess* rank, const QString& error) {
    if (!error.isEmpty() && m_notices.firstTime(QStringLiteral("trace %1").arg(rankText(rank->rank())))) {
        m_notices.say(Severity::Warning,
                      QStringLiteral("The trace of rank %1 cannot be read further: %2")
                          .arg(rankText(rank->rank()))
                          .arg(error),
                      QStringLiteral("The earlier events are kept. Restart makes a new recording."));
    }
    const int off = rank->link()->status().recordingOff;
    m_recording.edit().noteEnd(rank->rank(), !error.isEmpty() || off != 0);
    // That it was overwritten the agent tells, which has seen how.
    if (off != 0 && off != static_cast<int>(agent::kOverwritten) &&
        m_notices.firstTime(QStringLiteral("recording %1").arg(rankText(rank->rank())))) {
        const bool full = off == EFBIG;
        QString remedy;
        if (full) {
            remedy = QStringLiteral("Start Stopline with a larger --keep.");
        } else if (m_launch.installation().mapDirectory.isEmpty()) {
            remedy = QStringLiteral("Free memory, or set STOPLINE_MAP_DIRECTORY to a directory that "
                                    "has space, and Restart.");
        } else {
            remedy = QStringLiteral("Free space in %1 (STOPLINE_MAP_DIRECTORY), and Restart.")
                         .arg(m_launch.installation().mapDirectory);
        }
        m_notices.say(Severity::Warning,
                      QStringLiteral("The recording of rank %1 has stopped at event %2: %3. The rank goes "
                                     "on, and what came before stays.")
                          .arg(rankText(rank->rank()))
                          .arg(m_recording.get().executed(rank->rank()).value())
                          .arg(full ? QStringLiteral("an event is larger than the trace buffer")
                                    : QString::fromLocal8Bit(std::strerror(off))),
                      remedy);
    }
}

void TraceIntake::sayOutside(const Recording::Outside& call) {
    const bool starts = call.function == trace::FunctionId::Comm_spawn ||
                        call.function == trace::FunctionId::Comm_spawn_multiple;
    if (std::exchange(m_recording.execution().outsideReported, true)) {
        return;
    }
    const QString name = functionText(call.function);
    m_notices.say(
        Severity::Warning,
        starts
            ? QStringLiteral("The program starts processes by %1; they run without Stopline.").arg(name)
            : QStringLiteral("The program joins processes of another job by %1; Stopline does not see them.")
                  .arg(name),
        starts ? QStringLiteral(
                     "They are not in the diagram, and cannot be stopped. Their messages are shown with one "
                     "end only. Each re-execution starts them again.")
               : QStringLiteral("They are not in the diagram, and their messages are shown with one end "
                                "only. A re-execution needs them again."));
}

} // namespace stopline::replay
