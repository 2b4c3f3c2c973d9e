#include "replay/parting/source_text.h"

#include <QRegularExpression>

#include <algorithm>

namespace stopline::parting {

using namespace Qt::StringLiterals;

namespace {

/// Removes comments, and blanks outside quotes. `inComment` lasts from line to line.
QString codeOf(const QString& line, bool fortran, bool& inComment) {
    QString code;
    QChar quote;
    for (qsizetype i = 0; i < line.size(); ++i) {
        const QStringView rest = QStringView(line).mid(i);
        if (inComment) {
            inComment = !rest.startsWith(u"*/");
            i += inComment ? 0 : 1;
        } else if (!quote.isNull()) {
            const qsizetype length = !fortran && line[i] == u'\\' ? 2 : 1;
            code += rest.left(length);
            quote = line[i] == quote ? QChar() : quote;
            i += length - 1;
        } else if (fortran ? line[i] == u'!' : rest.startsWith(u"//")) {
            break;
        } else if (!fortran && rest.startsWith(u"/*")) {
            inComment = true;
            ++i;
        } else if (!line[i].isSpace()) {
            code += line[i];
            quote = line[i] == u'"' || line[i] == u'\'' ? line[i] : QChar();
        }
    }
    return code;
}

bool endsCStatement(const QString& code) {
    static const QRegularExpression kControl(uR"(^[{}]*(else)?((if|for|while|switch)\(.*\)|do)?$)"_s);
    static const QRegularExpression kQuoted(uR"("(\\.|[^"\\])*"|'(\\.|[^'\\])*')"_s);
    if (code.endsWith(u'{') || (code.startsWith(u'#') && !code.endsWith(u'\\'))) {
        return true;
    }
    const QString plain = QString(code).remove(kQuoted);
    const bool isOpen = plain.count(u'(') > plain.count(u')');
    return !isOpen && (u";}:"_s.contains(code.back()) || kControl.match(plain).hasMatch());
}

} // namespace

SourceText::SourceText(const QString& name, const QString& text) : m_lines(text.split(u'\n')) {
    const QString suffix = name.section(u'.', -1).toLower();
    if (suffix.startsWith(u'f')) {
        splitFortran(QStringList{u"f"_s, u"for"_s, u"ftn"_s, u"f77"_s}.contains(suffix));
    } else {
        splitC();
    }
}

void SourceText::add(int line, const QString& code, bool continues) {
    constexpr int kMostLines = 40; // as in a table of data
    if (!continues || m_statements.empty() || line - m_statements.back().first >= kMostLines) {
        m_statements.push_back({line, line, {}});
    }
    m_statements.back().last = line;
    m_statements.back().code += code;
}

void SourceText::splitC() {
    bool inComment = false;
    bool continues = false;
    for (int i = 0; i < m_lines.size(); ++i) {
        if (const QString code = codeOf(m_lines[i], false, inComment); !code.isEmpty()) {
            add(i + 1, code, continues && !code.startsWith(u'#'));
            continues = !endsCStatement(m_statements.back().code);
        }
    }
}

void SourceText::splitFortran(bool fixedForm) {
    constexpr qsizetype kMarkColumn = 5;
    bool inComment = false;
    bool continues = false;
    for (int i = 0; i < m_lines.size(); ++i) {
        QString line = m_lines[i];
        if (line.trimmed().startsWith(u"!$")) { // OpenMP
            line.replace(line.indexOf(u'!'), 1, u' ');
        } else if (fixedForm && !line.isEmpty() && u"cC*"_s.contains(line[0])) {
            continue;
        } else if (fixedForm && line.size() > kMarkColumn && line.startsWith(u"     ") &&
                   !u" 0"_s.contains(line[kMarkColumn])) {
            line[kMarkColumn] = u' ';
            continues = true;
        }
        if (QString code = codeOf(line, true, inComment).toLower(); !code.isEmpty()) {
            const bool goesOn = code.endsWith(u'&');
            add(i + 1, code.remove(u'&'), std::exchange(continues, goesOn));
        }
    }
}

std::optional<std::size_t> SourceText::statementAt(int line) const {
    const auto found = std::ranges::lower_bound(m_statements, line, {}, &Statement::last);
    return found != m_statements.end() && found->first <= line
               ? std::optional(std::size_t(found - m_statements.begin()))
               : std::nullopt;
}

QString SourceText::textOf(const Statement& statement) const {
    return m_lines.mid(statement.first - 1, statement.last - statement.first + 1).join(u' ').simplified();
}

/// Myers' algorithm. `reach[d]` has the furthest position in `own` on each diagonal after d differences.
std::vector<std::optional<std::size_t>> equalStatements(const SourceText& own, const SourceText& other) {
    constexpr int kMostDifferences = 3000;
    const auto& ours = own.statements();
    const auto& theirs = other.statements();
    const int n = int(ours.size());
    const int m = int(theirs.size());
    std::vector<std::vector<int>> reach;
    const auto at = [&reach](int d, int k) { return reach[std::size_t(d)][std::size_t(k + d) / 2]; };
    const auto inserts = [&at](int d, int k) {
        return k == -d || (k != d && at(d - 1, k - 1) < at(d - 1, k + 1));
    };
    const auto start = [&](int d, int k) {
        return d == 0 ? 0 : inserts(d, k) ? at(d - 1, k + 1) : at(d - 1, k - 1) + 1;
    };
    std::vector<std::optional<std::size_t>> pairs(ours.size());
    for (int d = 0; d <= kMostDifferences; ++d) {
        reach.emplace_back();
        for (int k = -d; k <= d; k += 2) {
            int x = start(d, k);
            while (x < n && x - k < m && ours[std::size_t(x)].code == theirs[std::size_t(x - k)].code) {
                ++x;
            }
            reach.back().push_back(x);
            if (x < n || x - k < m) {
                continue;
            }
            for (; d >= 0; --d) {
                for (x = start(d, k); x < at(d, k); ++x) {
                    pairs[std::size_t(x)] = std::size_t(x - k);
                }
                k += d > 0 && inserts(d, k) ? 1 : -1;
            }
            return pairs;
        }
    }
    return pairs;
}

} // namespace stopline::parting
