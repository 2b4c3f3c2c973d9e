// The numbers in a program's output.
#pragma once

#include <QStringList>

#include <optional>

namespace stopline::explain {

struct PrintedNumber {
    QString text;        ///< in C's spelling
    qsizetype begin = 0; ///< in its line, as the next one
    qsizetype end = 0;

    [[nodiscard]] bool isFinite() const;
};

/// Includes NaNs and infinities, but no digits inside a word.
[[nodiscard]] QVector<PrintedNumber> numbersIn(const QString& line);
/// The number in which `part` of the line ends, or else the next one.
[[nodiscard]] std::optional<PrintedNumber> numberAt(const QString& line, const QString& part);

struct PrintedDifference {
    qsizetype line = 0;
    qsizetype goodLine = 0;
    QString text;
    QString goodText;
};

/// Pairs the lines that differ only in numbers, and gives the first difference of each such column. Lines
/// that occur more often in one run are paired from the start, or with `fromEnd` from the end.
[[nodiscard]] QVector<PrintedDifference>
differingNumbers(const QStringList& lines, const QStringList& good, bool fromEnd,
                 const std::function<bool(double good, double bad)>& differs);

} // namespace stopline::explain
