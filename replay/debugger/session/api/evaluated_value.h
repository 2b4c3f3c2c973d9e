// In optimised code, a variable may not have its value yet. The reason for that doubt travels beside the
// value.
#pragma once

#include <QString>

namespace stopline::replay {

/// The value of an expression, or the output of a command of gdb.
struct EvaluatedValue {
    QString text;
    /// The reason why the value may be wrong, as a clause. It is usually empty.
    QString doubt = {};
    /// False if the frame is known to be unoptimised, so that no variable shares its place with another.
    bool mayBeOptimised = true;
};

/// Returns `doubt` if it applies to this value. A value that is optimised out has no doubt.
[[nodiscard]] inline QString applicableDoubt(const QString& value, const QString& doubt) {
    return value.contains(u"<optimized out>") ? QString() : doubt;
}

/// Joins both for a presenter that has only one field, as in "5 <the assignment at line 7 may still be
/// pending>".
[[nodiscard]] inline QString textWithDoubt(const QString& value, const QString& doubt) {
    return doubt.isEmpty() ? value : QStringLiteral("%1 <%2>").arg(value, doubt);
}

[[nodiscard]] inline QString textWithDoubt(const EvaluatedValue& value) {
    return textWithDoubt(value.text, value.doubt);
}

} // namespace stopline::replay
