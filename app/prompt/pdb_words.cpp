#include "app/prompt/pdb_words.h"

#include "app/dispatch/gdb_words.h"
#include "app/dispatch/line_spelling.h"
#include "replay/debugger/session/language/language.h"

#include <QFileInfo>

#include <array>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

struct PdbForm {
    QStringView pattern; ///< of the whole line
    QStringView text;

    [[nodiscard]] QRegularExpression expression() const {
        return QRegularExpression(QRegularExpression::anchoredPattern(pattern));
    }
};

// `d N` is missing, because it has been released as `delete N`.
constexpr std::array kPdbVerbs{PdbForm{u"w", u"stack"},
                               PdbForm{uR"(u( +\d+)?)", uR"(up\1)"},
                               PdbForm{u"d", u"down"},
                               PdbForm{u"r|return", u"finish"},
                               PdbForm{u"a|args", u"info args"},
                               PdbForm{u"ll|longlist", u"console list"},
                               PdbForm{uR"((?:l|list) +\.)", u"list"},
                               PdbForm{u"(?:h|help) +w", u"help stack"},
                               PdbForm{u"(?:h|help) +u", u"help up"},
                               PdbForm{u"(?:h|help) +d", u"help down"},
                               PdbForm{u"(?:h|help) +(?:r|return)", u"help finish"},
                               PdbForm{u"(?:h|help) +(?:a|args)", u"help locals"},
                               PdbForm{u"(?:h|help) +(?:ll|longlist)", u"help list"},
                               PdbForm{u"(?:h|help) +pp", u"help print"},
                               PdbForm{u"(?:h|help) +cl", u"help delete"},
                               PdbForm{uR"((?:pp? +)?\$(_exception\b.*))", uR"(print \1)"},
                               PdbForm{u"pp +(.+)", uR"(print \1)"},
                               PdbForm{u"b|break", u"breakpoints"},
                               PdbForm{uR"((b|break|tbreak) +([^\s,(<]+) *, *(.+))", uR"(\1 \2 if \3)"},
                               PdbForm{uR"((?:cl|clear)((?: +\d+)+))", uR"(delete\1)"},
                               PdbForm{u"cl", u"delete"},
                               PdbForm{u"cl +(.+)", uR"(clear \1)"}};

constexpr std::array kPdbAdvice{
    PdbForm{u"interact", u"Type expressions and assignments at this prompt"},
    PdbForm{uR"((un)?alias( +\w.*)?)", u"Put verbs in a file and run it with `source FILE`"},
    PdbForm{uR"(debug +\w.*)",
            u"Go back before the program's own call with `reverse-next`, and enter it with `s`"},
    PdbForm{u"retval|rv", u"`finish` stops in the caller, where the result is already assigned"},
    PdbForm{uR"(exceptions( +\d+)?)", u"`bt` includes the frames of all causes, and `up` selects them"}};

QString verbForPython(const QString& code) {
    return (replay::pythonLanguage().assigns(code) ? u"set var "_s : u"print "_s) + code;
}

} // namespace

bool isPythonBreakpoint(const QString& line) {
    static const QRegularExpression kBreakpoint(uR"(^(b|break|tbreak) +\S+\.py:\d)"_s);
    return line.contains(kBreakpoint);
}

bool isFramelessPdbLine(const QString& line) {
    static const QRegularExpression kFrameless(u"^(b|break|tbreak|cl|clear|h|help)( |$)"_s);
    return line.contains(kFrameless);
}

qsizetype findPdbSeparator(const QString& line) {
    static const QRegularExpression kBefore(
        uR"re(^(?!(?:echo|input|shell) )(?:"(?:\\.|[^"\\])*+"|'(?:\\.|[^'\\])*+'|(?!;;)[^"'])*+(?=;;))re"_s);
    return kBefore.match(line).capturedEnd();
}

Result<QString> translatePdbLine(const Registry& registry, const QString& line) {
    static const QRegularExpression kRange(uR"(^(?:l|list) +(\d{1,8}) *, *(\d{1,8})$)"_s);
    const QRegularExpressionMatch range = kRange.match(line);
    if (const int first = range.captured(1).toInt(), count = range.captured(2).toInt(); count < first) {
        return u"list %1,%2"_s.arg(first).arg(first + count);
    }
    static const QRegularExpression kSource(uR"(^source +([\w.]+)$)"_s);
    if (const QString name = kSource.match(line).captured(1); !name.isEmpty() && !QFileInfo(name).isFile()) {
        return QString(u"console list "_s + name);
    }
    if (line.startsWith(u'!')) {
        return verbForPython(line.mid(1).trimmed());
    }
    for (const PdbForm& form : kPdbVerbs) {
        if (line.contains(form.expression())) {
            return QString(line).replace(form.expression(), form.text.toString());
        }
    }
    for (const PdbForm& form : kPdbAdvice) {
        if (line.contains(form.expression())) {
            return failure(u"pdb's `%1` is not a verb. %2."_s.arg(line.section(u' ', 0, 0), form.text));
        }
    }
    static const QRegularExpression kStatement(uR"(^(import|from|for|with|def|class|global|raise) )"_s);
    if (line.contains(kStatement)) {
        return failure(u"The prompt takes Python's expressions and assignments, but no other statements. "
                       "`__import__(\"os\")` is an expression for a module."_s);
    }
    // No verb but those with free text goes on with an operator, so `n = 3` and `c + 1` move no rank.
    static const QRegularExpression kOperation(
        uR"(^(?!(?:echo|input|shell|p|print) )\w+ +(?:[-+*/%&|^@<>!=]*=|[-+*/%&|^@<>]+ ))"_s);
    static const QRegularExpression kGdbLetter(u"^[ijxt]$"_s); // these need an argument
    if (line.contains(kOperation) || line.contains(kGdbLetter)) {
        return verbForPython(line);
    }
    // A misspelt verb keeps its hint if it cannot be Python.
    static const QRegularExpression kVerbLike(
        uR"(^(?:$|[-#]|(?!not |lambda )[a-z-]+ +(?!(?:i[nsf]|not|and|or|rank) )[\w"]))"_s);
    const QString verb = normalizeLine(registry, line).section(u' ', 0, 0);
    const bool isVerb =
        registry.find(verb) || line.contains(kVerbLike) || !adviceForGdbCommand(verb).isEmpty();
    return isVerb ? line : verbForPython(line);
}

} // namespace stopline::app
