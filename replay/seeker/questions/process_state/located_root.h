#pragma once

#include "replay/seeker/questions/process_state/operand_names.h"
#include "replay/seeker/questions/process_state/roots.h"

namespace stopline::verify {

/// Gives the variable its type from the debug information. An array of assumed size has the size 0.
[[nodiscard]] Root rootOf(const OperandRequest::Variable& variable, ProcessView& process,
                          debuginfo::ProcessImage& image);

} // namespace stopline::verify
