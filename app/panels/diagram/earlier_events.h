#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

class CommandLauncher;

/// Loads earlier events of a large job when the diagram's view moves before the loaded ones. Call it after
/// the connections that give the diagram a new timeline.
void loadEarlierEventsOn(viewer::DiagramWidget* diagram, replay::Uses<replay::RecordingApi> session,
                         CommandLauncher* commands);

} // namespace stopline::app
