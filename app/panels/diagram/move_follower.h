#pragma once

#include "app/widgets/look.h"

namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

/// When the shown rank has come to another event, brings it into view. A selected call moves there too.
void followMovesOn(viewer::DiagramWidget* diagram,
                   replay::Uses<replay::RankApi, replay::RecordingApi> session, Look* look);

} // namespace stopline::app
