#include "replay/debugger/session/analysis/analysis_system.h"

namespace stopline::replay {

AnalysisSystem::AnalysisSystem(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                               ControlSystem& control, SearchSystem& search)
    : m_messages(core, record, stops, jobs), m_raceFinder(core, record), m_evidence(core, record),
      m_findings(core, record, m_evidence, m_raceFinder),
      m_memory(core, record, search.operation(), m_evidence, m_findings),
      m_raceExplorer(core, record, stops, control, m_raceFinder),
      m_raceChooser(core, record, stops, jobs, control),
      m_raceService(m_raceFinder, m_raceExplorer, m_raceChooser) {
    QObject::connect(&m_findings, &FindingMonitor::changed, &core.events, &SessionEvents::findingsChanged);
    QObject::connect(&m_findings, &FindingMonitor::progressed, &core.events,
                     &SessionEvents::findingsProgressed);
    QObject::connect(&m_findings, &FindingMonitor::problem,
                     [&core](const QString& text) { core.notices.say(Severity::Warning, text); });

    // Any other command ends a search for the next race.
    const auto endsSearch = [this](auto* sender, auto signal) {
        QObject::connect(sender, signal, &m_raceExplorer, &RaceExplorer::endSearch);
    };
    endsSearch(&jobs.jobControl, &JobControl::aboutToStart);
    endsSearch(&jobs.switcher, &ExecutionSwitcher::aboutToSwitch);
    endsSearch(&control.jobCommands, &JobCommands::killing);
    endsSearch(&control.runControl, &RunControl::pausing);
    endsSearch(&control.operation, &RewindOperation::aboutToMove);
}

} // namespace stopline::replay
