#pragma once

#include "app/dispatch/command.h"

namespace stopline::app {

/// Makes one word of each list of ranks in a verb's arguments. People type `3, 5`, and they paste
/// `[0-70/2 (36 ranks)]` from the output. Quoted text stays unchanged.
[[nodiscard]] QString withPlainRankLists(const std::vector<Argument>& arguments, QString text);

} // namespace stopline::app
