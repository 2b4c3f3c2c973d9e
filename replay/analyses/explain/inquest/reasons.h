// The question `why`: the branches that have decided whether a rank runs a line.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/protocol/question_protocol.h"

namespace stopline::replay {

/// Returns the moment at which the rank enters the call.
[[nodiscard]] seek::ScanBorder borderAt(const Timeline& timeline, CallRef call);
/// Without a border at its end, the range ends at `mark`. Outcomes without an exact place are left out.
Task<seek::LineReasons> askWhy(Inquest& inquest, RankId rank, seek::SourceFrame line, seek::ScanRange range,
                               seek::Mark mark = {});
[[nodiscard]] QString whyCommand(const seek::SourceFrame& line, const QVector<RankId>& ranks);
/// The step's text is "`deed`, with i = 4, n = 4".
[[nodiscard]] explain::Step stepOfOutcome(const Inquest& inquest, RankId rank,
                                          const seek::BranchOutcome& outcome, explain::Step::Role role,
                                          const QString& deed);
/// Returns the stack of the call. If the call is made from Python, the stack has Python's lines.
Task<seek::SourceStack> stackOfCall(Inquest& inquest, CallRef call);

} // namespace stopline::replay
