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
    /// NaN for stars.
    [[nodiscard]] double value() const;
};

/// Includes NaNs and infinities, but no digits inside a word.
[[nodiscard]] QVector<PrintedNumber> numbersIn(const QString& line);
/// Also has the stars of overflowed fields.
[[nodiscard]] QVector<PrintedNumber> fieldsIn(const QString& line);
/// For a NaN or an infinity. True if it reads as a part of a sentence or a label, as in "NaN check: on".
[[nodiscard]] bool readsAsWord(const QString& line, const PrintedNumber& number);
/// The number in which `part` of the line ends, or else the next one.
[[nodiscard]] std::optional<PrintedNumber> numberAt(const QString& line, const QString& part);

/// Equal for lines that differ only in such fields and in blanks.
[[nodiscard]] QString patternOf(const QString& line);

} // namespace stopline::explain
