#pragma once

namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

class CommandLauncher;

/// Loads earlier events of a large job when the diagram's view moves before the loaded ones.
void loadEarlierEventsOn(viewer::DiagramWidget* diagram, CommandLauncher* commands);

} // namespace stopline::app
