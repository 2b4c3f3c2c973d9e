#pragma once

#include "replay/protocol/question_protocol.h"
#include "replay/seeker/mechanisms/lines/line_resolver.h"
#include "replay/seeker/mechanisms/scan/code_counts.h"

namespace stopline::seek {

/// `rows` is the code of one line. In each unoptimised function, it counts as often as its busiest
/// instruction. In optimised code, the passes of its stops add up.
[[nodiscard]] LineCount countLine(const LineResolver& lines, const LineTable::Rows& rows,
                                  const scan::CodeCounts& counts);

/// The lines of a range that assign a variable in one branch, while an assignment to it in another branch has
/// no code. An optimiser may have merged them. `withCode` has the range's lines that have some.
[[nodiscard]] std::set<int> linesBesideLostBranches(const std::string& file, int first, int last,
                                                    const std::set<int>& withCode);
/// The line is optimised, and no mark of the compiler tells its executions from those of merged lines.
[[nodiscard]] bool lacksMarks(const LineTable::Rows& rows);
/// The text of the doubt about such lines.
[[nodiscard]] std::string doubtOnMergedLines(const std::string& file, const std::set<int>& lines);

} // namespace stopline::seek
