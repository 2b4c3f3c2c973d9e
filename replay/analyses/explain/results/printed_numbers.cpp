#include "replay/analyses/explain/results/printed_numbers.h"

#include "gdbmi/source/number_scanner.h"

#include <QRegularExpression>

namespace stopline::explain {

using namespace Qt::StringLiterals;
using source::NumberField;
using source::NumberScanner;

QString patternOf(const QString& line) {
    const std::string bytes = line.toLatin1().toStdString(); // it keeps the positions
    QString pattern;
    qsizetype end = 0;
    for (NumberScanner scanner(bytes); const auto field = scanner.next();) {
        pattern.append(QStringView(line).sliced(end, qsizetype(field->begin) - end)).append(u'\n');
        end = qsizetype(field->end());
    }
    return pattern.append(QStringView(line).sliced(end)).remove(u' ');
}

bool PrintedNumber::isFinite() const {
    return !text.contains(u'n') && !text.startsWith(u'*');
}

double PrintedNumber::value() const {
    return NumberField{NumberField::Kind::Real, text.toStdString()}.value();
}

QVector<PrintedNumber> fieldsIn(const QString& line) {
    const std::string bytes = line.toLatin1().toStdString();
    QVector<PrintedNumber> fields;
    for (NumberScanner scanner(bytes); const auto field = scanner.next();) {
        fields << PrintedNumber{QString::fromStdString(field->spelling()), qsizetype(field->begin),
                                qsizetype(field->end())};
    }
    return fields;
}

QVector<PrintedNumber> numbersIn(const QString& line) {
    QVector<PrintedNumber> numbers = fieldsIn(line);
    numbers.removeIf([](const PrintedNumber& one) { return one.text.startsWith(u'*'); });
    return numbers;
}

bool readsAsWord(const QString& line, const PrintedNumber& number) {
    static const QRegularExpression kValueFollows(uR"(([=:]|\d)\s*$)"_s);
    static const QRegularExpression kLabelGoesOn(uR"(^(\s*[=:]|[-/.][a-z]| (?!nan|inf)[a-z]))"_s,
                                                 QRegularExpression::CaseInsensitiveOption);
    return number.text.front().isLetter() && !line.first(number.begin).contains(kValueFollows) &&
           line.sliced(number.end).contains(kLabelGoesOn);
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
