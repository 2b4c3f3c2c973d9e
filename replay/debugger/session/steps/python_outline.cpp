#include "replay/debugger/session/steps/python_outline.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

qsizetype endOfString(QStringView text, qsizetype begin) {
    const bool isTriple = text.mid(begin).startsWith(QString(3, text[begin]));
    const QStringView quote = text.mid(begin, isTriple ? 3 : 1);
    for (qsizetype at = begin + quote.size(); at < text.size(); at += text[at] == u'\\' ? 2 : 1) {
        if (text.mid(at).startsWith(quote)) {
            return at + quote.size();
        }
        if (!isTriple && text[at] == u'\n') {
            return at;
        }
    }
    return text.size();
}

std::vector<PythonStatement> logicalLines(const QString& text) {
    std::vector<PythonStatement> all{{1, 1}};
    int depth = 0;
    for (qsizetype at = 0; at < text.size(); ++at) {
        PythonStatement& open = all.back();
        const QChar next = text[at];
        if (next == u'#') {
            const qsizetype end = text.indexOf(u'\n', at);
            at = (end < 0 ? text.size() : end) - 1;
        } else if (next == u'"' || next == u'\'') {
            const QString literal = text.mid(at, endOfString(text, at) - at);
            open.code += literal;
            open.masked += QString(literal.size(), u'"');
            open.last += int(literal.count(u'\n'));
            at += literal.size() - 1;
        } else if (next == u'\n' && depth <= 0 && !open.masked.endsWith(u'\\')) {
            all.push_back({open.last + 1, open.last + 1});
        } else if (next != u'\r') {
            depth += int(u"([{"_s.contains(next)) - int(u")]}"_s.contains(next));
            open.last += int(next == u'\n');
            open.code += next;
            open.masked += next;
        }
    }
    std::erase_if(all, [](const PythonStatement& one) { return one.masked.trimmed().isEmpty(); });
    return all;
}

} // namespace

bool PythonStatement::hasCode() const {
    static const QRegularExpression silent(
        uR"(^\s*((else|try|finally|global|nonlocal|pass)\b|while\s+(True|1)\s*:|\w*"+\s*$|\w+\s*:[^=]+$))"_s);
    return !masked.contains(silent);
}

QStringList PythonStatement::operands() const {
    constexpr qsizetype kMost = 12;
    static const QRegularExpression designator(
        uR"((?<![\w.])(?=([^\W\d]\w*+(?:\.\w++(?!\s*\()|(\[(?:[^][()=]++|(?2))*+\]))*+)(?!"|\s*\(|\s*=[^=])))"_s);
    static const QRegularExpression binding(uR"(\b(?:for\b.*?\bin\b|lambda\b.*?:)|^\s*\w+\s*,[\w\s,]*=)"_s);
    static const QRegularExpression word(uR"(\w+)"_s);
    static const QStringList reserved =
        u"and as assert async await break continue del elif else except False for from if import in is lambda None not or pass raise return True try while with yield"_s
            .split(u' ');
    QStringList unreadable = reserved; // also the names that get their values in the statement itself
    for (const QRegularExpressionMatch& names : binding.globalMatch(masked)) {
        unreadable << names.captured().split(QRegularExpression(uR"(\W+)"_s));
    }
    QStringList found;
    for (const QRegularExpressionMatch& one : designator.globalMatch(masked)) {
        bool isReadable = true;
        for (const QRegularExpressionMatch& name : word.globalMatch(one.captured(1))) {
            isReadable = isReadable && !unreadable.contains(name.captured());
        }
        if (isReadable) {
            found << code.mid(one.capturedStart(1), one.capturedLength(1));
        }
    }
    found.removeDuplicates();
    return found.mid(0, kMost);
}

std::vector<PythonStatement> pythonOutline(const QString& text) {
    static const QRegularExpression start(uR"(^(\s*)(?:async\s+)?(\w*))"_s);
    std::vector<PythonStatement> all = logicalLines(text);
    std::vector<std::pair<qsizetype, PythonStatement*>> open; // with their indentation
    for (PythonStatement& one : all) {
        const QRegularExpressionMatch match = start.match(one.masked);
        one.keyword = match.captured(2);
        one.blockEnd = one.last;
        while (!open.empty() && open.back().first >= match.capturedLength(1)) {
            open.pop_back();
        }
        for (const auto& [indentation, outer] : open) {
            outer->blockEnd = one.last;
            if (outer->keyword == u"def" || outer->keyword == u"class") {
                one.owner = outer->first;
            }
        }
        open.emplace_back(match.capturedLength(1), &one);
    }
    return all;
}

} // namespace stopline::replay
