#pragma once

#include "replay/analyses/checks/findings/memory/memory_findings.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

class DebugBuildApi;

/// The offer of a memory search, for the prompt and scripts.
inline constexpr QStringView kMemoryOffer =
    u"An earlier memory error may be the cause of the crash. `check-memory` searches for it.";

/// The search for memory errors or data races. The commands begin a search, as those of SearchApi do. Its
/// findings are among those of FindingApi, also after a cancel.
class MemoryApi : public Interface {
  public:
    /// Searches the history of all ranks. It needs the checkpoints of a job.
    virtual Status start(memory::Subject subject) = 0;
    [[nodiscard]] virtual bool searching() const = 0;
    /// Returns the results of the last search in this execution, by rank. The list is empty if there was
    /// none.
    [[nodiscard]] virtual const std::vector<RankMemory>& ranks() const = 0;
    /// Returns the crash for which the user should be offered a search, or null.
    [[nodiscard]] virtual const Finding* offer() const = 0;
    /// Takes the side's rank to just before its access. The side must have a sighting.
    virtual Status goTo(const FindingSide& side) = 0;
    [[nodiscard]] virtual DebugBuildApi& debugBuild() = 0;
};

} // namespace stopline::replay
