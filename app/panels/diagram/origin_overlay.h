#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::replay {}
namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

using BadgeAccess = replay::Uses<replay::OriginApi, replay::SavingApi>;

/// Keeps the bookmarks drawn on the diagram, with the steps of an explanation or the chain of a value,
/// whichever is newer. The badges have the numbers of the panel, and a click on one goes there.
void showOriginOn(viewer::DiagramWidget* diagram, BadgeAccess session, Look* look);

} // namespace stopline::app
