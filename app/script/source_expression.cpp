#include "app/script/source_expression.h"

#include <QRegularExpression>

namespace stopline::app {

QString expressionAt(const QString& line, qsizetype column) {
    const auto inName = [&line](qsizetype at) {
        return at >= 0 && at < line.size() && (line[at].isLetterOrNumber() || line[at] == u'_');
    };
    if (!inName(column)) {
        return {};
    }
    while (inName(column)) {
        ++column;
    }
    // Parentheses count only before Fortran's %, where they cannot be a call.
    static const QRegularExpression path(QStringLiteral(
        R"((?<![\w.%])(?<!->)(?:[A-Za-z_]\w*(?:(?:\[\w+\])*(?:\.|->|::|%)|\([\w, ]+\)%))*[A-Za-z_]\w*$)"));
    return path.match(line.left(column).right(500)).captured();
}

} // namespace stopline::app
