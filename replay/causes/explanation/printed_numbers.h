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

/// Equal for lines that differ only in numbers and blanks.
[[nodiscard]] QString patternOf(QString line);

} // namespace stopline::explain
