// An accessor such as data[i * ld + j] gives the distance between rows, but not their length. This file asks
// whether the object's other members allow the two to differ.
#pragma once

#include "replay/seeker/mechanisms/expression/objects.h"

namespace stopline::expression {

/// Sets Dimension::isUnpadded of `matrix`, which describes the memory that the accessor of `object` covers.
void checkForPadding(FortranArray& matrix, const Object& object, const CodePoint& point);

} // namespace stopline::expression
