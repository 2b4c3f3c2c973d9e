#include "replay/causes/explanation/printed_numbers.h"

#include <QRegularExpression>

#include <ranges>

namespace stopline::explain {

using namespace Qt::StringLiterals;

QString patternOf(QString line) {
    const QVector<PrintedNumber> numbers = numbersIn(line);
    for (const PrintedNumber& number : std::views::reverse(numbers)) {
        line.replace(number.begin, number.end - number.begin, u'\n');
    }
    return line.remove(u' ');
}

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

} // namespace stopline::explain
