#pragma once

#include "replay/debugger/session/control/control_system.h"
#include "replay/debugger/session/messages/pending_messages.h"
#include "replay/debugger/session/messages/race_chooser.h"
#include "replay/debugger/session/messages/race_explorer.h"
#include "replay/debugger/session/messages/race_finder.h"
#include "replay/debugger/session/messages/race_service.h"

namespace stopline::replay {

/// The subsystem for the open messages and the message races of the execution on show. Debugger owns it.
class MessageSystem {
  public:
    MessageSystem(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs,
                  ControlSystem& control);

    [[nodiscard]] MessageApi& messageApi() { return m_messages; }
    [[nodiscard]] RaceApi& raceApi() { return m_raceService; }
    [[nodiscard]] RaceFinder& raceFinder() { return m_raceFinder; }

  private:
    PendingMessages m_messages;
    RaceFinder m_raceFinder;
    RaceExplorer m_raceExplorer;
    RaceChooser m_raceChooser;
    RaceService m_raceService;
};

} // namespace stopline::replay
