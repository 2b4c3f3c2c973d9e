// The session's state as the diagram draws it, in the window and in an editor's panel.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "viewer/model/diagram_types.h"

namespace stopline::app {

[[nodiscard]] std::vector<viewer::RowState>
diagramRows(replay::Uses<replay::RankApi, replay::RecordingApi, replay::UndoApi, replay::CheckpointApi,
                         replay::FindingApi>
                session);
[[nodiscard]] std::vector<viewer::StopPost> diagramStops(replay::Uses<replay::UndoApi> session);
[[nodiscard]] std::vector<viewer::RaceMark> diagramRaces(replay::Uses<replay::RaceApi> session);
/// Returns the links of the value that is being followed.
[[nodiscard]] std::vector<viewer::ChainLink> diagramChain(replay::Uses<replay::OriginApi> session);

} // namespace stopline::app
