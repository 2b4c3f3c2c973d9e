// In optimised code, a value can be followed by the reason why it may not be the variable's yet:
// "5 <the assignment at line 7 may still be pending>".
#pragma once

#include <QRegularExpression>

namespace stopline::replay {

[[nodiscard]] inline QString withDoubt(const QString& value, const QString& doubt) {
    return doubt.isEmpty() || value.contains(u"<optimized out>")
               ? value
               : QStringLiteral("%1 <%2>").arg(value, doubt);
}

/// Removes the reason from a value, and returns it. Usually it is empty.
inline QString takeDoubt(QString& value) {
    static const QRegularExpression suffix(QStringLiteral(" <(the (?:assignment|call) at [^<>]*)>$"));
    const QRegularExpressionMatch match = suffix.match(value);
    value.chop(match.capturedLength());
    return match.captured(1);
}

} // namespace stopline::replay
