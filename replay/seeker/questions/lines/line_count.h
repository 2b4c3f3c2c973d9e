#pragma once

#include "replay/protocol/question_protocol.h"
#include "replay/seeker/mechanisms/lines/line_resolver.h"
#include "replay/seeker/mechanisms/scan/code_counts.h"

namespace stopline::seek {

/// `rows` is the code of one line. In each unoptimised function, it counts as often as its busiest
/// instruction. In optimised code, the passes of its stops add up.
[[nodiscard]] LineCount countLine(const LineResolver& lines, const LineTable::Rows& rows,
                                  const scan::CodeCounts& counts);

} // namespace stopline::seek
