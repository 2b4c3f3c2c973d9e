#include "app/source/print_line.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

qsizetype indentationOf(const QString& text) {
    return std::ranges::find_if_not(text, [](QChar one) { return one.isSpace(); }) - text.begin();
}

} // namespace

int lineForPrint(const QStringList& source, int line, const QString& expression) {
    static const QRegularExpression withoutCode(uR"(^\s*($|//|/\*|\* |\*/|!|#))"_s);
    // Such a line has no code, or other visits than the line before it.
    static const QRegularExpression control(
        uR"(^\s*([{}]|\d|\w+\s*:(?!:)|(for|while|do|else|elif|elseif|end\w*|case|except|finally|contains)\b(?!\s*=)))"_s,
        QRegularExpression::CaseInsensitiveOption);
    const QRegularExpression assignment(
        uR"(^[\w\s:<>*&]*(?<!\w)%1\s*[-+*/]?=(?!=))"_s.arg(QRegularExpression::escape(expression)));
    const QString own = source.value(line - 1);
    if (expression.isEmpty() || own.contains(control) || !own.contains(assignment)) {
        return line;
    }
    for (int next = line + 1; next <= source.size(); ++next) {
        const QString& text = source.at(next - 1);
        if (!text.contains(withoutCode) && indentationOf(text) <= indentationOf(own)) {
            return indentationOf(text) == indentationOf(own) && !text.contains(control) ? next : line;
        }
    }
    return line;
}

} // namespace stopline::app
