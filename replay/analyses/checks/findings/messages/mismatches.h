// Calls that are matched with each other and do not agree.
#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"
#include "replay/analyses/checks/findings/evidence/rank_scan.h"

namespace stopline::replay {

/// Returns the first basic types that differ within `bytes` bytes of two type signatures.
[[nodiscard]] std::optional<std::pair<trace::TypeSignature::Run, trace::TypeSignature::Run>>
typeDifference(const trace::TypeSignature& one, const trace::TypeSignature& other, std::uint64_t bytes);

/// Reports such a disagreement in a one-sided transfer.
void compareTransfer(const Evidence& evidence, const CheckResults& results, CallRef call,
                     FindingList& findings);

/// `results` and the finished `scans` are by rank.
void compareMessage(const Evidence& evidence, const std::vector<CheckResults>& results,
                    const std::vector<RankScan>& scans, const Message& message, FindingList& findings);

} // namespace stopline::replay
