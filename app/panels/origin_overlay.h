#pragma once

namespace stopline::replay {
class SessionParts;
}
namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

/// Keeps the chain of a value drawn on the diagram, where a click on a link visits it.
void showOriginOn(viewer::DiagramWidget* diagram, replay::SessionParts& parts);

} // namespace stopline::app
