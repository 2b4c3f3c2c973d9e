#pragma once

#include "tracelib/format/types.h"

#include <QString>

#include <string>

namespace stopline::replay {

/// Completes a text of the seeker: "rank 3 has no earlier line".
[[nodiscard]] QString rankSentence(RankId rank, const std::string& rest);

} // namespace stopline::replay
