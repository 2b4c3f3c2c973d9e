// What the values of a bitwise flow tell. Vector code chooses between values, and changes signs, this way.
#pragma once

#include "replay/seeker/mechanisms/flow/flow.h"

namespace stopline::flow {

/// Restricts a flow to some bytes of its destination. The flow must be bytewise or `byLanes`.
[[nodiscard]] Flow narrowed(Flow flow, const Part& bytes);
/// The other sources decide the result alone, as a mask of zeros does in an `and`.
[[nodiscard]] bool isMaskedOut(const Flow& flow, std::size_t source);
/// It negates a floating-point number, or takes its sign or absolute value.
[[nodiscard]] bool changesSign(const Flow& flow);
/// Makes one flow of the neighbouring copies of a permutation, which may move a number in smaller pieces.
void joinCopies(std::vector<Flow>& flows);

} // namespace stopline::flow
