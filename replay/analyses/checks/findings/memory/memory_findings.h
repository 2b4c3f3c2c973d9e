// Turns the results of the search for memory errors or data races into findings.
#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "replay/analyses/checks/findings/memory/carried_messages.h"

namespace stopline::replay {

/// The iterations of a rank's main loop. They begin at `first`, at `last`, and evenly between them.
struct MainLoop {
    std::uint64_t first = 0; ///< `first` and `last` are event numbers.
    std::uint64_t last = 0;
    std::uint64_t iterations = 0;
};

/// The search of one rank.
struct RankMemory {
    RankId rank{0};
    std::vector<memory::Problem> problems = {};
    std::optional<memory::Summary> summary = {}; ///< It is empty if the search has not ended, or has failed.
    QString error = {}; ///< The reason why there is no summary. It completes "rank N ...".
    std::optional<MainLoop> loop = {};
    std::vector<CarriedMessage> received = {}; ///< The messages with bytes that their senders had left unset.
    memory::Subject subject = memory::Subject::Memory;
};

/// Merges the ranks. Each part of a history that was not searched gives an `incomplete` note.
[[nodiscard]] std::vector<Finding> memoryFindings(const Evidence& evidence,
                                                  std::span<const RankMemory> ranks);
/// Returns a text such as "the memory search has covered the whole history of ranks 0-2, and nothing of rank
/// 3". The result is empty for no ranks.
[[nodiscard]] QString memoryCoverageText(std::span<const RankMemory> ranks);
/// Returns the kinds of errors that a memory search without a finding leaves open, and the command for them.
/// Otherwise the result is empty.
[[nodiscard]] QString memoryUncheckedText(std::span<const RankMemory> ranks);
/// Returns the crash that a memory error may have caused, or null. There is none once such an error is known.
[[nodiscard]] const Finding* unexplainedCrash(const std::vector<Finding>& findings);

} // namespace stopline::replay
