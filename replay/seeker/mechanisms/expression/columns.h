// The interpreter's arithmetic for many elements of an array at once.
#pragma once

#include "replay/seeker/mechanisms/expression/term.h"

namespace stopline::expression {

/// The Number::bits() of consecutive elements.
using Column = std::vector<std::uint64_t>;

/// Returns true if equal steps in this dimension change the term equally. It then has a value for all
/// positions between two at which it has one.
[[nodiscard]] bool isLinear(const Term& term, std::size_t dimension);

/// `bytes` must hold all `count` elements.
[[nodiscard]] Column decodeColumn(std::string_view bytes, std::size_t count, std::size_t stride,
                                  NumberType type);
/// Reads the low bytes of each element as this type.
[[nodiscard]] Column extendColumn(Column column, NumberType type);
[[nodiscard]] Column convertColumn(Column column, NumberType from, NumberType to);
/// Works like apply(), for operands of one type.
[[nodiscard]] Column applyToColumns(std::string_view operation, NumberType type, Column left,
                                    const Column& right);

} // namespace stopline::expression
