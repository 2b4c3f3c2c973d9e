#include "replay/debugger/session/language/source_expressions.h"

#include "replay/debugger/session/language/language.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool assignsInAnyLanguage(const QString& expression) {
    static const QRegularExpression kOfFortranOrPython(uR"(/=|(?<=,|\w\()\s*\w+\s*=(?!=))"_s);
    return cLanguage().assigns(QString(expression).replace(kOfFortranOrPython, u" "_s));
}

} // namespace

QString whyAssignsAt(const QString& file, const QString& expression) {
    const LanguageId language = languageOfFile(file);
    const bool assigns = language == LanguageId::Unknown ? assignsInAnyLanguage(expression)
                                                         : languageOf({0, language}).assigns(expression);
    return assigns ? refusedAssignment(expression).text : QString();
}

QString whyMessageAssignsAt(const QString& file, const QString& message) {
    // Python's fields can end with = and a format, as in {n=} and {n:=+5}.
    static const QRegularExpression kField(uR"(\{\{|\{([^{}]+?)=?\s*(?::[^{}()\[\]:]*)?\})"_s);
    for (const QRegularExpressionMatch& field : kField.globalMatch(message)) {
        if (QString why = whyAssignsAt(file, field.captured(1)); !why.isEmpty()) {
            return why;
        }
    }
    return {};
}

} // namespace stopline::replay
