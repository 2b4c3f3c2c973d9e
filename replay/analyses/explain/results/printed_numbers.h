// The numbers in a program's output.
#pragma once

#include <QStringList>

#include <optional>

namespace stopline::explain {

struct PrintedNumber {
    QString text;        ///< The number in C's spelling.
    qsizetype begin = 0; ///< `begin` and `end` are positions in its line.
    qsizetype end = 0;

    [[nodiscard]] bool isFinite() const;
    /// Returns NaN for a field of stars.
    [[nodiscard]] double value() const;
};

/// Includes NaNs and infinities, but no digits inside a word.
[[nodiscard]] QVector<PrintedNumber> numbersIn(const QString& line);
/// Also returns the stars of overflowed fields.
[[nodiscard]] QVector<PrintedNumber> fieldsIn(const QString& line);
/// Returns true if this NaN or infinity reads as a part of a sentence or a label, as in "NaN check: on".
[[nodiscard]] bool readsAsWord(const QString& line, const PrintedNumber& number);
/// Returns the number in which `part` of the line ends, or else the next one.
[[nodiscard]] std::optional<PrintedNumber> numberAt(const QString& line, const QString& part);

/// Returns a pattern that is equal for lines that differ only in such fields and in blanks.
[[nodiscard]] QString patternOf(const QString& line);

} // namespace stopline::explain
