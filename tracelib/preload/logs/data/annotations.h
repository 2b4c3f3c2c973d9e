// Facts in the data log that a replay does not need. The debugger follows values and decodes messages by
// them.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// Appends the Packed effect of an MPI_Pack that succeeded.
void annotatePacking(const LoggedCall& call, EffectList& effects);
/// Appends an empty Packed effect with the datatype, if the call sends its data in place.
void annotateInPlaceType(const LoggedCall& call, EffectList& effects);
/// Appends the Neighbors effect of a neighbourhood collective that succeeded.
void annotateNeighbors(const LoggedCall& call, EffectList& effects);

} // namespace stopline::preload
