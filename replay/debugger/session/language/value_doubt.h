// In optimised code, a value can be followed by the reason why it may not be the variable's yet:
// "5 <the assignment at line 7 may still be pending>". Scripts get the value without it.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QRegularExpression>

namespace stopline::replay {

[[nodiscard]] inline QString withDoubt(const QString& value, const QString& doubt) {
    return doubt.isEmpty() || value.contains(u"<optimized out>")
               ? value
               : QStringLiteral("%1 <%2>").arg(value, doubt);
}

/// Removes the reason from a value, and returns it. Usually it is empty.
inline QString takeDoubt(QString& value) {
    static const QRegularExpression suffix(
        QStringLiteral(" <(the (?:assignment at|call at|caller may) [^<>]*)>\\n?$"));
    const QRegularExpressionMatch match = suffix.match(value);
    value.chop(match.capturedLength());
    return match.captured(1);
}

/// A logpoint's message ends with a line "    EXPRESSION: REASON" for each doubt. This removes and returns
/// them.
inline QVector<std::pair<QString, QString>> takeLoggedDoubts(QString& message) {
    static const QRegularExpression line(
        QStringLiteral("\n    (.+): (the (?:assignment at|call at|caller may) .*)"));
    QVector<std::pair<QString, QString>> doubts;
    for (const QRegularExpressionMatch& match : line.globalMatch(message)) {
        doubts.append({match.captured(1), match.captured(2)});
    }
    message.remove(line);
    return doubts;
}

} // namespace stopline::replay
