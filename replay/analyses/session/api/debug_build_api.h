#pragma once

#include "replay/analyses/checks/findings/memory/build_findings.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// A second build of the program, which replays the job's data logs. The commands begin a search, as those of
/// SearchApi do. The memory search includes this build once it is named.
class DebugBuildApi : public Interface {
  public:
    /// The result is empty if none is named.
    [[nodiscard]] virtual QString file() const = 0;
    virtual Status setFile(const QString& path) = 0;

    /// Shows the rank at its last MPI call in that build, or where that build fails before.
    virtual Status show(RankId rank) = 0;
    /// Shows it at that call in the job's program.
    virtual Status leave(RankId rank) = 0;

    /// After show(), messages are compared in the background. SessionEvents::findingsChanged() follows.
    [[nodiscard]] virtual bool comparing() const = 0;
    /// Returns the file that a rank in a debug build runs, without its directory.
    [[nodiscard]] virtual QString nameShown(RankId rank) const = 0;
    /// Returns the results of the latest replays in this execution, in the order of their ranks.
    [[nodiscard]] virtual const std::vector<RankBuildResult>& results() const = 0;
    /// Returns true if the results are those of a memory search, and so cover whole histories.
    [[nodiscard]] virtual bool hasChecked() const = 0;
    /// Returns the result of one rank, or none.
    [[nodiscard]] std::span<const RankBuildResult> resultOf(RankId rank) const {
        return std::ranges::equal_range(results(), rank, {}, &RankBuildResult::rank);
    }
};

class MemoryApi;
/// Describes what the last search for memory errors or data races has covered, in both builds.
[[nodiscard]] QStringList coverageSentences(MemoryApi& search);
/// Returns the kinds of errors that it leaves open. The result is empty if there is nothing to say.
[[nodiscard]] QString uncheckedKinds(MemoryApi& search);

/// Returns why a file cannot be a debug build. The result is empty if it may be one.
[[nodiscard]] QString whyNotDebugBuild(const QString& path);

} // namespace stopline::replay
