#include "replay/explanation/printed_numbers.h"

#include <QHash>
#include <QRegularExpression>
#include <QSet>

#include <ranges>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

QString patternOf(QString line) {
    const QVector<PrintedNumber> numbers = numbersIn(line);
    for (const PrintedNumber& number : std::views::reverse(numbers)) {
        line.replace(number.begin, number.end - number.begin, u'\n');
    }
    return line.remove(u' ');
}

QHash<QString, QVector<qsizetype>> linesByPattern(const QStringList& lines) {
    QHash<QString, QVector<qsizetype>> found;
    for (qsizetype i = 0; i < lines.size(); ++i) {
        found[patternOf(lines[i])] << i;
    }
    return found;
}

} // namespace

bool PrintedNumber::isFinite() const {
    return !text.contains(u'n');
}

QVector<PrintedNumber> numbersIn(const QString& line) {
    static const QRegularExpression kNumber(
        uR"((?<![\w.-])[-+]?(?>(\d+\.?\d*|\.\d+)([ed][-+]?\d+)?|(nan|inf(inity)?)\b))"_s,
        QRegularExpression::CaseInsensitiveOption);
    QVector<PrintedNumber> numbers;
    for (const QRegularExpressionMatch& match : kNumber.globalMatch(line)) {
        numbers << PrintedNumber{match.captured().toLower().replace(u'd', u'e'), match.capturedStart(),
                                 match.capturedEnd()};
    }
    return numbers;
}

std::optional<PrintedNumber> numberAt(const QString& line, const QString& part) {
    const qsizetype begin = line.indexOf(part);
    std::optional<PrintedNumber> found;
    for (const PrintedNumber& number : begin >= 0 ? numbersIn(line) : QVector<PrintedNumber>()) {
        if (!found && number.end >= begin + part.size()) {
            found = number;
        }
    }
    return found;
}

QVector<PrintedDifference> differingNumbers(const QStringList& lines, const QStringList& good, bool fromEnd,
                                            const std::function<bool(double, double)>& differs) {
    const auto own = linesByPattern(lines);
    const auto theirs = linesByPattern(good);
    QVector<PrintedDifference> found;
    for (auto group = own.begin(); group != own.end(); ++group) {
        const QVector<qsizetype> partners = theirs.value(group.key());
        const qsizetype count = std::min(group->size(), partners.size());
        QSet<qsizetype> columns;
        for (qsizetype i = 0; i < count; ++i) {
            const qsizetype line = group->at(fromEnd ? group->size() - count + i : i);
            const qsizetype partner = partners[fromEnd ? partners.size() - count + i : i];
            const QVector<PrintedNumber> bad = numbersIn(lines[line]);
            const QVector<PrintedNumber> right = numbersIn(good[partner]);
            for (qsizetype column = 0; column < std::min(bad.size(), right.size()); ++column) {
                if (!columns.contains(column) &&
                    (bad[column].isFinite() != right[column].isFinite() ||
                     differs(right[column].text.toDouble(), bad[column].text.toDouble()))) {
                    columns << column;
                    found << PrintedDifference{line, partner, bad[column].text, right[column].text};
                }
            }
        }
    }
    std::ranges::stable_sort(found, {}, &PrintedDifference::line);
    return found;
}

} // namespace stopline::explain
