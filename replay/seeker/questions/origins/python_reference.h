// Python shares its flags, integers and other objects, so their origin is that of the reference to them.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

class OperandSearch;

/// The cell is a variable, an attribute or an entry that points to a Python object.
[[nodiscard]] bool isPythonReference(const HistorySearch& search, const Mark& moment, const Cell& cell);
/// The source of a write by memcpy to `cell`; nothing for other writes.
[[nodiscard]] std::optional<Operand> sourceOfMemoryCopy(const HistorySearch& search, const Found& write,
                                                        const Cell& cell);
/// Works like sourceOfMemoryCopy(), and also for a container that moves its references one by one.
[[nodiscard]] std::optional<Operand> sourceOfReference(const HistorySearch& search, OperandSearch& operands,
                                                       const Found& write, const Cell& cell);
/// The line that has stored the reference.
[[nodiscard]] Link findPythonBinding(const HistorySearch& search, OperandSearch& operands, Mark moment,
                                     Cell cell);

} // namespace stopline::seek
