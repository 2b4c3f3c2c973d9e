#pragma once

#include "replay/seeker/questions/lines/line_questions.h"

namespace stopline::seek {

/// Returns the variables and elements that have flowed into the jump at this moment, as in `member[6]`. It
/// needs no locations of their subscripts, but it costs several replays.
[[nodiscard]] std::vector<NamedValue> memoryTestedAt(const LineInquiry& asked, const Mark& moment);

} // namespace stopline::seek
