#include "replay/session/execution_snapshots.h"

#include "replay/job/rank_table.h"
#include "replay/job/rank_view.h"
#include "replay/session/current_recording.h"
#include "replay/session/departure_monitor.h"
#include "replay/session/launch_settings.h"
#include "replay/session/program_io.h"
#include "replay/session/recorded_values.h"
#include "replay/session/source_locator.h"
#include "tracelib/format/mapping.h"

#include <QObject>

#include <csignal>
#include <cstdint>
#include <utility>

namespace stopline::replay {

ExecutionSnapshots::ExecutionSnapshots(RankTable& ranks, LaunchSettings& launch, CurrentRecording& recording,
                                       SourceLocator& sources, ProgramIo& io, RecordedValues& values,
                                       const DepartureMonitor& departures)
    : m_ranks(ranks), m_launch(launch), m_recording(recording), m_sources(sources), m_io(io),
      m_values(values), m_departures(departures) {}

KeptExecution ExecutionSnapshots::save() const {
    KeptExecution kept;
    kept.spec = m_launch.recorded();
    kept.io = m_io.save(m_departures.departure().has_value());
    kept.values = m_values;
    kept.programs = m_sources.programs();
    return kept;
}

KeptExecution ExecutionSnapshots::saveRecorded() const {
    KeptExecution kept = save();
    kept.io.outputs = m_io.recordedOutput();
    return kept;
}

void ExecutionSnapshots::restore(KeptExecution next) {
    m_recording.replace(std::move(next.recording));
    m_launch.setRecorded(next.spec);
    m_values = std::move(next.values);
    m_sources.setPrograms(std::move(next.programs));
    m_ranks.setJobs(m_recording.get().jobs());
    next.views.resize(std::size_t(m_ranks.count()));
    for (std::size_t i = 0; i < next.views.size(); ++i) {
        RankView& view = next.views[i];
        view.rank = RankId(std::int32_t(i));
        const EventIndex last = m_recording.timeline().lastEvent(view.rank);
        view.insideMpi = last.value() > 0 && m_recording.timeline().isBegin(view.rank, last);
        const bool itsEnd =
            view.phase == RankPhase::Exited && view.exitSignal == 0 && view.place.event == last;
        view.place = {last, view.insideMpi};
        view.location = {};
        if (!itsEnd) { // how it ended is not known any more
            view.phase = RankPhase::Exited;
            view.why = StopWhy::None;
            view.exitSignal = SIGTERM;
            view.detail = QObject::tr("shown without its processes");
        }
    }
    m_ranks.setLastViews(std::move(next.views));
    m_io.restore(std::move(next.io));
}

void ExecutionSnapshots::forgetResultsAfter(const std::vector<EventIndex>& last) {
    m_io.forgetRecordedOutput();
    if ((m_launch.recorded().alsoNoted & (trace::kNoteSent | trace::kNoteChecks)) != 0) {
        m_values.forgetSentAfter(last);
    }
}

void ExecutionSnapshots::adoptValues(const RankProcess* rank) {
    m_values.set(rank->rank(), rank->link()->values());
}

} // namespace stopline::replay
