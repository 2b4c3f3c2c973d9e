// An expression of C or C++ can be evaluated with the last values of its lost operands. See
// expressions/last_operands.py.
#pragma once

#include "replay/debugger/session/api/last_value_api.h"

#include <algorithm>

namespace stopline::replay {

/// Wraps an expression for LastValueApi::find(), which then finds the operands, and afterwards for an
/// evaluation.
[[nodiscard]] inline QString withLastOperands(const QString& expression) {
    return QStringLiteral("$_stopline_last(%1)").arg(expression);
}

/// Returns true if some operands are lost, and the last value of each is also its present one.
[[nodiscard]] inline bool hasAllOperands(const OptimisedVariables& found) {
    return !found.last.isEmpty() && found.notes.isEmpty() &&
           std::ranges::all_of(
               found.last, [](const LastValue& one) { return !one.value.isEmpty() && one.remark.isEmpty(); });
}

} // namespace stopline::replay
