#pragma once

#include "replay/session/api/uses.h"

namespace stopline::replay {}
namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

/// Keeps the chain of a value drawn on the diagram, where a click on a link visits it.
void showOriginOn(viewer::DiagramWidget* diagram, replay::Uses<replay::NoticeApi, replay::OriginApi> session);

} // namespace stopline::app
