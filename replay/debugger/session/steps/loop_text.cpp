#include "replay/debugger/session/steps/loop_text.h"

#include "gdbmi/source/source_file.h"
#include "replay/debugger/session/steps/python_outline.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr std::size_t kMostBodyLines = 4;

/// The names that the code increases by one.
QStringList incrementedIn(const QString& code) {
    static const QRegularExpression kIncrement(
        uR"((?<![\w.%>])(?|\+\+\s*((?&path))(?!\s*[[(])|((?&path))\s*(?:\+\+|(?:\+=|=\s*\1\s*\+)\s*1(?![\w.]))))"
        uR"((?(DEFINE)(?<path>[A-Za-z_]\w*+(?:(?:\.|->|%)[A-Za-z_]\w*+)*+)))"_s);
    QStringList names;
    for (const QRegularExpressionMatch& match : kIncrement.globalMatch(code)) {
        names << match.captured(1);
    }
    return names;
}

/// Each name also comes with the objects of which it is a member.
void addNames(const QString& code, bool isFortran, QStringList& names) {
    static const QRegularExpression kOfC(uR"((?<![\w.])(?<!->)[A-Za-z_]\w*(?:(?:\.|->)[A-Za-z_]\w*)*)"_s);
    static const QRegularExpression kOfFortran(uR"((?<![\w%])[A-Za-z_]\w*(?:%[A-Za-z_]\w*)*)"_s);
    static const QRegularExpression kEndOfPart(uR"(\.|->|%|$)"_s);
    for (const QRegularExpressionMatch& path : (isFortran ? kOfFortran : kOfC).globalMatch(code)) {
        const QString whole = path.captured();
        for (const QRegularExpressionMatch& end : kEndOfPart.globalMatch(whole)) {
            names << whole.left(end.capturedStart());
        }
    }
}

/// `head` is all code of the head, and `variable` is the one with which it counts.
std::optional<int> firstNumberOf(const QString& head, const QString& variable, bool isFortran) {
    const QString end = isFortran ? uR"(,[^,]+(?:,\s*1\s*)?$)"_s : u"[;,]"_s;
    const QRegularExpression start(
        uR"((?<![\w.%>])%1\s*=\s*(\d{1,9})\s*)"_s.arg(QRegularExpression::escape(variable)) + end);
    const QRegularExpressionMatch match = start.match(head);
    return match.hasMatch() ? std::optional(match.capturedView(1).toInt()) : std::nullopt;
}

void addBodyStatement(LoopText& facts, const QString& code, int line) {
    for (const QString& name : incrementedIn(code)) {
        facts.increments.try_emplace(name, line);
    }
    if (facts.bodyLines.size() < kMostBodyLines && std::ranges::count(facts.bodyLines, line) == 0) {
        facts.bodyLines.push_back(line);
    }
}

LoopText textOfPythonLoop(std::string_view text, const SourceLoop& loop) {
    static const QRegularExpression kVariable(uR"(\bfor\s+\(?\s*(\w+))"_s);
    LoopText facts;
    int owner = 0;
    for (const PythonStatement& one : pythonOutline(QString::fromStdString(std::string(text)))) {
        if (one.first == loop.first) {
            owner = one.owner;
            if (const QRegularExpressionMatch match = kVariable.match(one.masked); match.hasMatch()) {
                facts.variables << match.captured(1);
            }
        } else if (loop.holds(one.first) && one.hasCode()) {
            addBodyStatement(facts, one.masked, one.first);
        } else if (one.first > loop.last && one.hasCode()) {
            facts.nextLine = one.owner == owner ? one.first : 0;
            break;
        }
    }
    return facts;
}

LoopText textOfCompiledLoop(const source::SourceFile& file, bool isFortran, const SourceLoop& loop) {
    static const QRegularExpression kHead(uR"(^[\d\s]*(?:\w+\s*:\s*)?(?:for|while|do)\b)"_s);
    static const QRegularExpression kDoVariable(uR"(\bdo[\s\d,]+([a-z]\w*)\s*=)"_s);
    enum class Part : std::uint8_t { Before, Head, Body };
    LoopText facts{.nextLine = loop.last + 1};
    Part part = Part::Before;
    int endOfHead = loop.first;
    QString head;
    for (const source::Statement& statement : file.statements()) {
        if (!loop.holds(statement.firstLine()) || statement.isDirective()) {
            continue;
        }
        const QString code = QString::fromStdString(statement.code()).trimmed();
        const bool isHead = part == Part::Before ? isFortran || code.contains(kHead)
                                                 : part == Part::Head && statement.tokens.front().inHead;
        addNames(code, isFortran, facts.names);
        if (isHead) {
            part = Part::Head;
            head += code;
            endOfHead = statement.lastLine();
            facts.variables << (isFortran ? QStringList(kDoVariable.match(code).captured(1))
                                          : incrementedIn(code));
        } else if (part != Part::Before && code != u"{" && code != u"}") {
            part = Part::Body;
            addBodyStatement(facts, code, statement.firstLine());
        }
    }
    if (!facts.bodyLines.empty() && facts.bodyLines.front() <= endOfHead) {
        facts.bodyLines.clear();
    }
    if (!isFortran) {
        facts.names << u"this"_s;
    }
    facts.variables.removeAll(QString());
    if (facts.variables.size() == 1 && !facts.increments.contains(facts.variables.front())) {
        facts.firstNumber = firstNumberOf(head, facts.variables.front(), isFortran);
    }
    facts.names.removeDuplicates();
    return facts;
}

} // namespace

LoopText readLoopText(std::string_view path, std::string_view text, const SourceLoop& loop) {
    if (path.ends_with(".py")) {
        return textOfPythonLoop(text, loop);
    }
    const source::Form form = source::formOf(path, text);
    return textOfCompiledLoop(source::SourceFile(text, form), form != source::Form::C, loop);
}

} // namespace stopline::replay
