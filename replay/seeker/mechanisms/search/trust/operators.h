// A replay takes the results of reductions from its log, so it never runs the program's operators.
#pragma once

#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// Adds a doubt if this code belongs to an operator that the probes have met.
void doubtCodeOfOperator(Inquiry& inquiry, const ProgramImage& image, Address code);
/// For a visit or a write that is missing. Adds a doubt if any operator has source lines.
void doubtAnyOperator(Inquiry& inquiry, const ProgramImage& image);

} // namespace stopline::seek
