// Expressions that belong to a place in the source, and are given before any rank has a frame there.
#pragma once

#include <QString>

namespace stopline::replay {

/// Why a condition or another expression must be refused; empty if it does not assign. `file` is empty if it
/// is not known. Only gdb's helper can then judge /= and keyword arguments, and it alone sees into macros.
[[nodiscard]] QString whyAssignsAt(const QString& file, const QString& expression);
/// Applies whyAssignsAt() to each {EXPRESSION} in the message of a logpoint.
[[nodiscard]] QString whyMessageAssignsAt(const QString& file, const QString& message);

} // namespace stopline::replay
