#include "replay/session/api/inspector_api.h"

#include <QRegularExpression>

namespace stopline::replay {

bool isAssignment(const QString& expression) {
    static const QRegularExpression kLiterals(QStringLiteral(R"("(\\.|[^"\\])*"|'(\\.|[^'\\])*')"));
    static const QRegularExpression kOperators(QStringLiteral(R"(\+\+|--|<<=|>>=|(?<![=!<>])=(?!=))"));
    return QString(expression).remove(kLiterals).contains(kOperators);
}

} // namespace stopline::replay
