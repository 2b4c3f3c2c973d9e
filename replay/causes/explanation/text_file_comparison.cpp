#include "replay/causes/explanation/text_file_comparison.h"

#include "replay/causes/explanation/output_files.h"
#include "replay/causes/explanation/printed_numbers.h"

#include <QFile>
#include <QFileInfo>
#include <QRegularExpression>

#include <algorithm>
#include <cmath>
#include <deque>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

class TextLines {
  public:
    /// Skips the hole that a rank leaves when it appends.
    explicit TextLines(const QString& path) : m_file(path) {
        char first = 0;
        for (bool works = m_file.open(QIODevice::ReadOnly); works && first == 0;) {
            works = m_file.getChar(&first);
        }
        if (first != 0) {
            m_file.ungetChar(first);
        }
    }

    [[nodiscard]] bool isOpen() const { return m_file.isOpen(); }
    [[nodiscard]] bool atEnd() const { return m_file.atEnd() || m_file.error() != QFile::NoError; }
    QByteArray read(qsizetype count) {
        QByteArray lines;
        while (count-- > 0 && !atEnd()) {
            lines += m_file.readLine();
        }
        return lines;
    }
    qsizetype skip(qsizetype most = PTRDIFF_MAX) {
        qsizetype count = 0;
        for (; count < most && !atEnd(); ++count) {
            m_file.readLine();
        }
        return count;
    }

  private:
    QFile m_file;
};

bool looksLikeReading(const OutputDifference& one) {
    static const QRegularExpression kBefore(
        uR"((time|elapsed|wall|cpu|took|seconds|memory|performance)\D*$|\d:$)"_s,
        QRegularExpression::CaseInsensitiveOption);
    static const QRegularExpression kAfter(uR"(^\s*(%|([mun]?s|secs?|seconds|[kmg]i?b|[mg]flops?)\b))"_s,
                                           QRegularExpression::CaseInsensitiveOption);
    const PrintedNumber number = numbersIn(one.line).value(one.column);
    return one.line.first(number.begin).contains(kBefore) || one.line.sliced(number.end).contains(kAfter);
}

/// The difference that rounding to the printed digits can make, if these are many.
double printedRounding(const QString& number) {
    constexpr double kMostShare = 1e-4;
    const qsizetype decimals = number.section(u'e', 0, 0).section(u'.', 1).size();
    const double unit = std::pow(10.0, double(number.section(u'e', 1).toInt() - decimals));
    return unit < kMostShare * std::abs(number.toDouble()) ? 1.5 * unit : 0;
}

/// Of the lines with the same words as a differing one.
struct Census {
    qsizetype lines = 0;
    qsizetype occurrences = 0; ///< of the bad number
    double largest = 0;        ///< in its column
};

/// With `isGood`, nearly equal numbers count too.
std::vector<Census> takeCensus(const QString& path, const QVector<OutputDifference>& suspects,
                               const FileRules& rules, bool isGood) {
    struct Wanted {
        std::size_t index;
        qsizetype column;
        double value;
        double rounding;
    };
    QHash<QString, QVector<Wanted>> byPattern;
    std::vector<Census> all;
    for (const OutputDifference& one : suspects) {
        const double value = one.number.toDouble();
        const double tolerated = rules.tolerance.absolute + rules.tolerance.relative * std::abs(value);
        byPattern[patternOf(isGood ? one.goodLine : one.line)]
            << Wanted{all.size(), one.column, value,
                      isGood && std::isfinite(value) ? std::max(tolerated, printedRounding(one.number)) : 0};
        all.emplace_back();
    }
    for (TextLines file(path); !file.atEnd() && !rules.deadline.hasExpired();) {
        const QString line = QString::fromUtf8(file.read(1)).remove(u'\r').remove(u'\n');
        const QVector<Wanted> wanted = byPattern.value(patternOf(line));
        QVector<double> values;
        for (const PrintedNumber& number : numbersIn(line)) {
            values << number.text.toDouble();
        }
        for (const Wanted& one : wanted) {
            Census& census = all[one.index];
            ++census.lines;
            census.largest = std::max(census.largest, std::abs(values.value(one.column)));
            census.occurrences += std::ranges::count_if(values, [&one](double value) {
                return value == one.value || std::abs(value - one.value) <= one.rounding ||
                       (std::isnan(value) && std::isnan(one.value));
            });
        }
    }
    return all;
}

/// The rounding error of a sum that is zero has any sign, and its neighbours in the line show the scale.
bool isCancelled(const OutputDifference& one, double residue) {
    const double bad = one.number.toDouble();
    const double good = one.goodNumber.toDouble();
    return one.isFaint() && bad * good <= 0 &&
           std::ranges::any_of(numbersIn(one.goodLine), [&](const PrintedNumber& other) {
               return std::abs(bad - good) < residue * std::min(std::abs(other.text.toDouble()), 1.0);
           });
}

/// Another layout can give each rank a line, order a table by ranks, and change the rounding.
void dropEffectsOfLayout(OutputComparison& found, const QString& path, const QString& goodPath,
                         const FileRules& rules) {
    constexpr double kResidue = 1e-13;
    const std::vector<Census> bad = takeCensus(path, found.differences, rules, false);
    const std::vector<Census> good = takeCensus(goodPath, found.differences, rules, true);
    const QVector<OutputDifference> suspects = std::exchange(found.differences, {});
    for (std::size_t i = 0; i < bad.size(); ++i) {
        const OutputDifference& one = suspects[qsizetype(i)];
        const bool isResidue =
            std::abs(one.number.toDouble() - one.goodNumber.toDouble()) < kResidue * good[i].largest ||
            isCancelled(one, kResidue);
        if (rules.deadline.hasExpired()) {
            found.gap = kNoTimeForFile;
        } else if (!one.isReal() || (bad[i].lines == good[i].lines &&
                                     bad[i].occurrences > good[i].occurrences && !isResidue)) {
            found.differences << one;
        } else if (found.gap.isEmpty()) {
            found.gap =
                u"line %1 differs, but the number of such lines, their order and their rounding can depend on the layout"_s
                    .arg(one.position + 1);
        }
    }
}

void addPiece(OutputComparison& all, const OutputComparison& piece, qsizetype firstLine,
              const FileRules& rules) {
    all.unexplained += piece.unexplained;
    all.agreeing += piece.agreeing;
    all.varying += piece.varying;
    all.firstVarying = all.firstVarying.isEmpty() ? piece.firstVarying : all.firstVarying;
    for (OutputDifference one : piece.differences) {
        one.position += firstLine;
        if (one.kind == OutputDifference::Kind::Bytes) {
            all.gap = u"it mixes text and binary data, and differs"_s;
        } else if (rules.guessesClocks && looksLikeReading(one)) {
            all.gap =
                u"line %1 differs, but seems to hold a time or a use of resources"_s.arg(one.position + 1);
        } else {
            all.differences << one;
        }
    }
}

} // namespace

OutputComparison compareTextFile(const QString& path, const GoodFile& good, const FileRules& rules) {
    using data_files::Extent;
    constexpr qint64 kPieceBytes = 16 << 20;
    const QString& goodPath = good.versions.front().parts.first();
    std::deque<TextLines> versions;
    for (const GoodFile::Version& one : good.versions) {
        versions.emplace_back(one.parts.first());
    }
    if (!versions.front().isOpen()) {
        return {.gap = u"the good file cannot be opened"_s};
    }
    const qsizetype goodLines = TextLines(goodPath).skip();
    const qsizetype lines = TextLines(path).skip();
    if ((good.extent == Extent::Created || good.extent == Extent::Updated) && lines > goodLines) {
        return {.gap = u"it has more lines, which can depend on the layout or on its earlier contents"_s};
    }
    const qsizetype step =
        1 + std::max(lines, goodLines) /
                (1 + std::max(QFileInfo(path).size(), QFileInfo(goodPath).size()) / kPieceBytes);
    TextLines bad(path);
    OutputComparison found;
    const auto hasReal = [&found] {
        return std::ranges::any_of(found.differences, &OutputDifference::isReal);
    };
    for (qsizetype at = bad.skip(good.extent == Extent::Appended ? lines - goodLines : 0);
         at < std::max(lines, goodLines) && !hasReal(); at += step) {
        if (rules.deadline.hasExpired()) {
            return {.gap = kNoTimeForFile};
        }
        GoodOutput piece(versions.front().read(step));
        for (std::size_t i = 1; i < versions.size(); ++i) {
            piece.addVariant(versions[i].read(step), good.versions[i].isComplete);
        }
        addPiece(found, piece.compare(bad.read(step), rules.text), at, rules);
    }
    std::ranges::stable_sort(found.differences, {}, &OutputDifference::kind);
    if (!rules.hasSameLayout() && hasReal()) {
        dropEffectsOfLayout(found, path, goodPath, rules);
    }
    if (found.gap.isEmpty() && rules.text.pairing == OutputRules::Pairing::FromStart &&
        (lines < goodLines || (rules.guessesClocks && found.agreeing < lines))) {
        found.gap = u"it has other lines, words or integers, which can depend on the layout"_s;
    }
    return found;
}

} // namespace stopline::explain
