// Turns the replays of a debug build into findings and sentences.
#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "replay/protocol/debug_build_protocol.h"

namespace stopline::replay {

class SourceLines;

/// The replay of one rank.
struct RankBuildResult {
    RankId rank{0};
    debug_build::Run run = {};
    std::vector<UserStack> stacks = {}; ///< The stacks of its reports.
    std::optional<debug_build::Deviation> deviation = {};
    /// The reason why the rank was not replayed. This text and each of `doubts` complete "rank N ...".
    QString error = {};
    QStringList doubts = {};

    /// Returns why its history is not covered, unless a report has ended the replay. It completes "rank N
    /// ...".
    [[nodiscard]] QString gap() const {
        return error.isEmpty() ? QString::fromStdString(run.obstacle) : error;
    }
};

[[nodiscard]] UserStack stackInBuild(const SourceLines& lines, std::span<const std::uint64_t> addresses);
/// Merges the ranks.
[[nodiscard]] std::vector<Finding> buildFindings(const Evidence& evidence,
                                                 std::span<const RankBuildResult> ranks);
/// Returns a text such as "3 of 40 messages differ from the job's, ...". The result is empty if no rank has
/// been compared.
[[nodiscard]] QString deviationText(std::span<const RankBuildResult> ranks);
/// Returns a text such as "the debug build has replayed the whole history of ranks 0-2, with the checks of
/// UBSan".
[[nodiscard]] QString buildCoverageText(std::span<const RankBuildResult> ranks);
/// Returns the errors that need other compiler flags. The result is empty if there are none.
[[nodiscard]] QString buildUncheckedText(std::span<const RankBuildResult> ranks);

} // namespace stopline::replay
