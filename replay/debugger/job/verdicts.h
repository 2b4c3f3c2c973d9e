// What the comparison of a replay with the live run has found.
#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/protocol/verify_protocol.h"

#include <span>

namespace stopline::replay {

using verify::Verdict;

/// One verdict for consecutive intervals. Its events are those of the first interval that has its state,
/// unless all are verified.
[[nodiscard]] Verdict mergedVerdict(std::span<const Verdict> intervals);
/// The rank has shown a sign of a difference on its way, or its interval is known to differ.
[[nodiscard]] bool mayDiffer(const RankView& view);

/// The state of trust: "verified", "unchecked" or "different".
[[nodiscard]] QString verdictWord(const Verdict& verdict);
/// Completes "rank N ...": "differs from the live run between events 2 and 40: total, grid->u[17]". `when`
/// replaces the events.
[[nodiscard]] QString verdictText(const Verdict& verdict, const QString& when = {});
/// "sum in solve"
[[nodiscard]] QString variableName(const verify::Variable& variable);
/// "sum in solve: 7 in the live run, 9 in the replay"
[[nodiscard]] QString variableText(const verify::Variable& variable);

/// The difference that an expression of a frame shows, or leads to; null if there is none. `value` is its
/// text, which can be a pointer to differing memory.
[[nodiscard]] const verify::Variable* differenceIn(const RankView& view, const QString& expression,
                                                   const QString& function, const QString& value);

} // namespace stopline::replay
