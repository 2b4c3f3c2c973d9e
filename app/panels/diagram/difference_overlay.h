#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

/// Keeps the spread of the differences from the good run drawn on the diagram.
void showDifferencesOn(viewer::DiagramWidget* diagram, replay::Uses<replay::ComparisonApi> session);

} // namespace stopline::app
