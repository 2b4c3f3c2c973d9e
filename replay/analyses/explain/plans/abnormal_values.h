// Values that are wrong whatever the program was meant to do.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

/// Returns true for a subnormal number. A positive integer or a pointer is one when it is read as a real
/// number.
[[nodiscard]] bool isSubnormal(const Scalar& scalar);
/// Completes "The number depends on ..." for the last value of a trail. The result is empty if nothing is
/// abnormal about it.
[[nodiscard]] QString abnormalityAt(const Trail& trail);
/// Returns true for a floating-point number that no floating-point operation has made, and that is nearly
/// zero.
[[nodiscard]] bool isReadAsOtherType(const Trail& trail);
/// Examines a rank that stands at its crash for an index outside a vector, or an absent optional argument.
/// Returns true if it has added a verdict.
Task<bool> blameBadOperand(Inquest& inquest, RankId rank);
/// Does the same if an assertion of the C++ library has aborted the rank. GCC enables those in code that is
/// not optimised.
Task<bool> blameCheckedIndex(Inquest& inquest, RankId rank);

} // namespace stopline::replay
