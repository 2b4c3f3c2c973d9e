#include "app/verbs/questions/question_line.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QStringList splitAtOuterCommas(const QString& text) {
    static const QRegularExpression unsplit(
        uR"re("(\\.|[^"\\])*+"|'(\\.|[^'\\])*+'|(?<=\w)<[\w\s,:*<>]*>(?=::))re"_s);
    QString masked = text;
    for (const QRegularExpressionMatch& match : unsplit.globalMatch(text)) {
        masked.replace(match.capturedStart(), match.capturedLength(), QString(match.capturedLength(), u'_'));
    }
    QStringList parts{QString()};
    int depth = 0;
    for (qsizetype i = 0; i < text.size(); ++i) {
        const QChar c = masked.at(i);
        depth += int(u"([{"_s.contains(c)) - int(u")]}"_s.contains(c));
        if (c == u',' && depth == 0) {
            parts << QString();
        } else {
            parts.last() += text[i];
        }
    }
    for (QString& part : parts) {
        part = part.trimmed();
    }
    return parts;
}

} // namespace

QuestionLine QuestionLine::parse(const QString& text) {
    static const QRegularExpression ranks(uR"((?:^|\s)rank\s+([A-Za-z_]\w*|\d[\d:,./\-]*)$)"_s);
    static const QRegularExpression steps(uR"((?:^|\s)steps?\s+(\d{1,9})(?:-(\d{1,9}))?$)"_s);
    // After an operator or a keyword, these words are variables.
    static const QRegularExpression size(
        uR"((?<=[\w)\]'"])(?<!\sif|\sor|\sin|\sis|\sand|\snot)\s+(all|summary)$)"_s);
    // In `if i == rank all`, the rank is a variable too.
    static const QRegularExpression open(uR"(([-+*/%<>=!&|^,]|\sif)\s*$)"_s);
    QuestionLine line{text.trimmed()};
    QRegularExpressionMatch match;
    const auto takes = [&](const QRegularExpression& clause) {
        match = clause.match(line.subject);
        const QString rest = line.subject.left(match.capturedStart()).trimmed();
        if (!match.hasMatch() || (rest.contains(u" if"_s) && rest.contains(open))) {
            return false;
        }
        line.subject = rest;
        return true;
    };
    while (true) {
        if (line.ranks.isEmpty() && takes(ranks)) {
            line.ranks = match.captured(1);
        } else if (!line.hasSteps && takes(steps)) {
            line.hasSteps = true;
            line.firstStep = match.captured(1).toUInt();
            line.lastStep = match.captured(match.lastCapturedIndex()).toUInt();
        } else if (!line.listsAll && !line.wantsSummary && takes(size)) {
            line.listsAll = match.captured(1) == u"all";
            line.wantsSummary = !line.listsAll;
        } else {
            return line;
        }
    }
}

std::optional<ValuesLine> ValuesLine::parse(const QString& subject) {
    static const QRegularExpression form(uR"(^(.*\S)\s+at\s+(\S.*?):([1-9]\d{0,8})(?:\s+if\s+(.+))?$)"_s);
    const QRegularExpressionMatch match = form.match(subject);
    const QString file = match.captured(2);
    const bool isPython = file.endsWith(u".py") || !file.section(u'/', -1).contains(u'.');
    const QStringList expressions =
        isPython ? QStringList{match.captured(1)} : splitAtOuterCommas(match.captured(1));
    if (!match.hasMatch() || expressions.contains(QString())) {
        return std::nullopt;
    }
    return ValuesLine{expressions, file, match.captured(3).toInt(), match.captured(4)};
}

QStringList neighboursOf(const QString& element) {
    constexpr qsizetype kMost = 6;
    static const QRegularExpression subscripts(QStringLiteral(R"((?<=\w)(?:[[(][\w %.,*+-]+[])])+$)"));
    static const QRegularExpression subscript(QStringLiteral(R"([^][(), ][^][(),]*)"));
    const QRegularExpressionMatch tail = subscripts.match(element);
    QStringList found;
    if (!tail.hasMatch()) {
        return found;
    }
    for (const QRegularExpressionMatch& one : subscript.globalMatch(element, tail.capturedStart())) {
        bool isNumber = false;
        const qint64 number = one.captured().toInt(&isNumber);
        for (const int step : {-1, 1}) {
            const QString moved =
                isNumber ? QString::number(number + step) : one.captured() + QString::asprintf("%+d", step);
            found << element.first(one.capturedStart()) + moved + element.sliced(one.capturedEnd());
        }
    }
    return found.mid(0, kMost);
}

} // namespace stopline::app
