#pragma once

#include "replay/seeker/verify/operand_names.h"
#include "replay/seeker/verify/roots.h"

namespace stopline::verify {

/// Gives the variable its type from the debug information. An array of assumed size has the size 0.
[[nodiscard]] Root rootOf(const OperandRequest::Variable& variable, ProcessView& process,
                          debuginfo::ProcessImage& image);
/// The entries that contain this one, from the inside out.
[[nodiscard]] std::vector<Dwarf_Die> scopesAround(Dwarf_Die entry);

} // namespace stopline::verify
