#include "app/dispatch/argument_errors.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

Error wrongWords(const ScriptLine& line, const QString& fault) {
    return failure(u"%1; usage: %2"_s.arg(fault, line.command->usage));
}

Error missingArgument(const ScriptLine& line, QStringView name) {
    return wrongWords(line, u"%1 is missing"_s.arg(name));
}

Error strayText(const ScriptLine& line, const QString& text) {
    return wrongWords(line, u"`%1` is not expected here"_s.arg(text));
}

Error strayWords(const ScriptLine& line, qsizetype first) {
    return strayText(line, line.words.mid(first).join(u' '));
}

Error wrongArgument(const ScriptLine& line, QStringView name, QStringView wanted, const QString& word) {
    return word.isEmpty() ? missingArgument(line, name)
                          : wrongWords(line, u"%1 must be %2, not `%3`"_s.arg(name, wanted, word));
}

Status requireForm(const ScriptLine& line, qsizetype first, QStringView form) {
    qsizetype at = first;
    for (const QStringView name : form.split(u' ', Qt::SkipEmptyParts)) {
        if (at >= line.words.size()) {
            return missingArgument(line, name);
        }
        if (name.front().isLower() && !name.split(u'|').contains(QStringView(line.words.at(at)))) {
            return strayWords(line, at);
        }
        ++at;
    }
    return at < line.words.size() ? Status(strayWords(line, at)) : Status(Unit{});
}

} // namespace stopline::app
