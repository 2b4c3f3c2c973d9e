#include "replay/debugger/session/messages/message_system.h"

namespace stopline::replay {

MessageSystem::MessageSystem(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                             ControlSystem& control)
    : m_messages(core, record, stops, jobs), m_raceFinder(core, record),
      m_raceExplorer(core, record, stops, control, m_raceFinder),
      m_raceChooser(core, record, stops, jobs, control),
      m_raceService(m_raceFinder, m_raceExplorer, m_raceChooser) {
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
