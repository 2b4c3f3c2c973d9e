#pragma once

#include "app/dispatch/registry.h"

namespace stopline::app {

/// Returns all commands that work without the window.
[[nodiscard]] const Registry& standardCommands();

// Each of these is defined in the file of its name, with the handlers of its verbs.
void addRunVerbs(Registry& registry);
void addStepVerbs(Registry& registry);
void addBreakpointVerbs(Registry& registry);
void addStopActionVerbs(Registry& registry);
void addRankVerbs(Registry& registry);
void addVariableVerbs(Registry& registry);
void addEditVerbs(Registry& registry);
void addAcrossVerbs(Registry& registry);
void addWholeArrayVerb(Registry& registry);
void addThreadVerbs(Registry& registry);
void addGroupVerbs(Registry& registry);
void addSourceVerbs(Registry& registry);
void addConsoleVerbs(Registry& registry);
void addEventVerbs(Registry& registry);
void addFindingVerbs(Registry& registry);
void addRaceVerbs(Registry& registry);
void addTimelineVerbs(Registry& registry);
void addAnalysisVerbs(Registry& registry);
void addStoplineVerbs(Registry& registry);
void addRefreshVerbs(Registry& registry);
void addTravelVerbs(Registry& registry);
void addAlignmentVerbs(Registry& registry);
void addTimeStepVerbs(Registry& registry);
void addReverseVerbs(Registry& registry);
void addPastValueVerbs(Registry& registry);
void addCountVerb(Registry& registry);
void addWhyVerb(Registry& registry);
void addWritesVerb(Registry& registry);
void addWalkVerb(Registry& registry);
void addDiffVerbs(Registry& registry);
void addExplainVerbs(Registry& registry);
void addCheckpointVerbs(Registry& registry);
void addVerifyVerb(Registry& registry);
void addDebugBuildVerb(Registry& registry);
void addHistoryVerbs(Registry& registry);
void addSaveVerbs(Registry& registry);
void addExportVerb(Registry& registry);
void addWaitVerbs(Registry& registry);
void addExpectVerbs(Registry& registry);
void addOutsideVerbs(Registry& registry);
void addScriptVerbs(Registry& registry);

} // namespace stopline::app
