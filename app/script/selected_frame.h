#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/language/language.h"

namespace stopline::app {

/// Adds a breakpoint relative to the selected frames: a bare line number is in the shown rank's file, and a
/// watched expression belongs to each rank's selected frame. Returns its id, or 0 after telling the user why
/// not.
int addBreakpointHere(replay::Uses<replay::RankApi, replay::BreakpointApi, replay::InspectorApi> session,
                      replay::BreakpointSpec spec);
/// Returns the location of the shown rank's selected frame.
[[nodiscard]] replay::SourceLocation
selectedLocation(replay::Uses<replay::RankApi, replay::InspectorApi> session);
[[nodiscard]] const replay::Language&
selectedLanguage(replay::Uses<replay::RankApi, replay::InspectorApi> session);
/// Returns the function in which views across ranks evaluate. The result is empty while the shown rank is in
/// its innermost frame.
[[nodiscard]] QString selectedFunction(replay::Uses<replay::RankApi, replay::InspectorApi> session);

} // namespace stopline::app
