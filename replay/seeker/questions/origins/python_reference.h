// Python shares its flags, integers and other objects, so their origin is that of the reference to them.
#pragma once

#include "replay/seeker/questions/origins/operand_search.h"

namespace stopline::seek {

/// The cell is a variable, an attribute or an entry that points to a Python object.
[[nodiscard]] bool isPythonReference(const HistorySearch& search, const Mark& moment, const Cell& cell);
/// Gives the source of a write by memcpy.
using CopyFinder = std::function<std::optional<Operand>(const Found&, const Cell&)>;
/// The line that has stored the reference.
[[nodiscard]] Link findPythonBinding(const HistorySearch& search, OperandSearch& operands,
                                     const CopyFinder& findCopy, Mark moment, Cell cell);

} // namespace stopline::seek
