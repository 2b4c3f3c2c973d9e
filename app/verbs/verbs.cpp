#include "app/verbs/verbs.h"

namespace stopline::app {

const Registry& standardCommands() {
    static const Registry all = [] {
        Registry registry;
        // This is the order of the help.
        for (const auto add :
             {addRunVerbs,      addStepVerbs,       addBreakpointVerbs, addStopActionVerbs, addRankVerbs,
              addVariableVerbs, addEditVerbs,       addAcrossVerbs,     addWholeArrayVerb,  addThreadVerbs,
              addGroupVerbs,    addSourceVerbs,     addConsoleVerbs,    addEventVerbs,      addFindingVerbs,
              addRaceVerbs,     addTimelineVerbs,   addAnalysisVerbs,   addStoplineVerbs,   addRefreshVerbs,
              addTravelVerbs,   addAlignmentVerbs,  addTimeStepVerbs,   addReverseVerbs,    addPastValueVerbs,
              addCountVerb,     addWhyVerb,         addWritesVerb,      addWalkVerb,        addDiffVerbs,
              addExplainVerbs,  addCheckpointVerbs, addVerifyVerb,      addDebugBuildVerb,  addHistoryVerbs,
              addWaitVerbs,     addExpectVerbs,     addOutsideVerbs,    addSaveVerbs,       addExportVerb,
              addScriptVerbs}) {
            add(registry);
        }
        return registry;
    }();
    return all;
}

} // namespace stopline::app
