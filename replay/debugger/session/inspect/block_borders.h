// What the values at the borders between the blocks of a whole array say about its placement.
#pragma once

#include "replay/debugger/session/inspect/whole_array.h"

namespace stopline::replay {

/// Ghost cells are copies of the neighbour's cells, so equal layers on both sides confirm a border.
struct BorderEvidence {
    int confirmed = 0;   ///< This many borders are confirmed.
    ArrayPoint ghosts{}; ///< It has the confirmed width along each axis, or 0.
    /// Two ranks whose ghost cells differ from the cells that they should mirror at that width.
    std::optional<std::pair<RankId, RankId>> unequal = {};
    /// The mean difference of the values that face each other.
    double jump = 0;
};

/// Reads a sample of each border, and of the borders of a large job. It includes the cells that
/// ArrayBlock::ghosts leaves out.
[[nodiscard]] BorderEvidence examineBorders(const WholeArray& whole);

} // namespace stopline::replay
