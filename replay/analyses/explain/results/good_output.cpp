#include "replay/analyses/explain/results/good_output.h"

#include "replay/analyses/explain/results/printed_numbers.h"

#include <QRegularExpression>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <tuple>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

constexpr qsizetype kNoLine = -1;
constexpr qsizetype kBinaryWord = 8;
using LinePair = std::pair<qsizetype, qsizetype>;

QStringList outputLines(const QByteArray& bytes) {
    QStringList lines = QString::fromUtf8(bytes).remove(u'\r').split(u'\n');
    lines.resize(lines.size() - (lines.last().isEmpty() ? 1 : 0));
    return lines;
}

/// Addresses in the heap and on the stack differ between all runs.
QString withoutNames(QString line, const QStringList& names) {
    static const QRegularExpression kAddress(uR"(\b0x0*[57][0-9a-f]{11}\b)"_s);
    for (const QString& name : names) {
        if (!name.isEmpty() && line.contains(name)) {
            line.replace(QRegularExpression(uR"((?<!\w)%1(?!\w))"_s.arg(QRegularExpression::escape(name))),
                         u"_"_s);
        }
    }
    return line.contains(u"0x") ? line.replace(kAddress, u"_"_s) : line;
}

QStringList patternsOf(QStringList lines, const QStringList& names = {}) {
    for (QString& line : lines) {
        line = patternOf(withoutNames(line, names));
    }
    return lines;
}

/// The numbers of lines that both sides skip before they agree again.
std::optional<LinePair> nextAgreement(const QStringList& one, const QStringList& other, LinePair from) {
    constexpr qsizetype kReach = 40;
    for (qsizetype far = 0; far < kReach; ++far) {
        for (qsizetype near = far; near >= 0; --near) {
            for (const auto& [i, j] : {LinePair(far, near), LinePair(near, far)}) {
                if (from.first + i < one.size() && from.second + j < other.size() &&
                    one[from.first + i] == other[from.second + j]) {
                    return LinePair(i, j);
                }
            }
        }
    }
    return std::nullopt;
}

/// Lists all lines of both sides. Between equal patterns, lines are paired by their positions.
QVector<LinePair> pairInOrder(const QStringList& one, const QStringList& other) {
    QVector<LinePair> pairs;
    for (qsizetype i = 0, j = 0; i < one.size() || j < other.size();) {
        const LinePair step(i < one.size() ? 1 : 0, j < other.size() ? 1 : 0);
        LinePair gap = step.first == step.second ? nextAgreement(one, other, {i, j}).value_or(step) : step;
        for (gap = gap == LinePair() ? step : gap; gap.first > 0 || gap.second > 0;) {
            pairs << LinePair(gap.first-- > 0 ? i++ : kNoLine, gap.second-- > 0 ? j++ : kNoLine);
        }
    }
    return pairs;
}

QVector<LinePair> pairByPattern(const QStringList& one, const QStringList& other, bool fromEnd) {
    QHash<QString, QVector<qsizetype>> open;
    for (qsizetype i = 0; i < one.size(); ++i) {
        open[one[i]] << i;
    }
    QVector<LinePair> pairs;
    for (qsizetype count = 0; count < other.size(); ++count) {
        const qsizetype j = fromEnd ? other.size() - 1 - count : count;
        if (QVector<qsizetype>& partners = open[other[j]]; !partners.isEmpty()) {
            pairs.insert(fromEnd ? 0 : pairs.size(),
                         {fromEnd ? partners.takeLast() : partners.takeFirst(), j});
        }
    }
    return pairs;
}

bool isWholeNumber(const PrintedNumber& number) {
    return number.isFinite() && !number.text.contains(u'.') && !number.text.contains(u'e');
}

bool numbersDiffer(const PrintedNumber& good, const PrintedNumber& bad, const OutputRules& rules) {
    if (good.text == bad.text || (good.text.endsWith(u"nan") && bad.text.endsWith(u"nan"))) {
        return false;
    }
    const double right = good.value();
    const double own = bad.value();
    if (isWholeNumber(good) && isWholeNumber(bad)) {
        return (right != 0 || own != 0) && !rules.ranks.are(right, own);
    }
    return std::isfinite(right) && std::isfinite(own) ? rules.differs(right, own) : right != own;
}

} // namespace

bool OutputDifference::isFaint() const {
    constexpr double kFaint = 1e-10;
    return kind == Kind::Real && std::abs(number.toDouble()) < kFaint &&
           std::abs(goodNumber.toDouble()) < kFaint && PrintedNumber{number}.isFinite() &&
           PrintedNumber{goodNumber}.isFinite();
}

class GoodOutput::Comparer {
  public:
    Comparer(const GoodOutput& good, const QByteArray& bad, const OutputRules& rules)
        : m_good(good), m_rules(rules), m_lines(outputLines(bad)),
          m_patterns(patternsOf(m_lines, rules.names)),
          m_goodPatterns(patternsOf(good.m_lines, rules.names)) {}

    OutputComparison run() {
        using enum OutputRules::Pairing;
        QVector<LinePair> unequal;
        const QVector<LinePair> pairs =
            m_rules.pairing == InOrder
                ? pairInOrder(m_goodPatterns, m_patterns)
                : pairByPattern(m_goodPatterns, m_patterns, m_rules.pairing == FromEnd);
        if (m_rules.pairing != InOrder) {
            doubtUnpaired(pairs);
        }
        for (const auto& [good, bad] : pairs) {
            if (good != kNoLine && bad != kNoLine && m_goodPatterns[good] == m_patterns[bad]) {
                compareNumbers(good, bad);
            } else {
                unequal << LinePair(good, bad);
            }
        }
        pairMovedLines(unequal);
        for (const auto& [good, bad] : std::as_const(unequal)) {
            compareWords(good, bad);
        }
        std::ranges::stable_sort(m_found.differences, {}, [](const OutputDifference& one) {
            return std::tuple(one.kind, one.isFaint(), one.position);
        });
        return m_found;
    }

  private:
    using Kind = OutputDifference::Kind;

    /// A line whose words vary by themselves accounts for one line of the other run.
    void doubtUnpaired(const QVector<LinePair>& pairs) {
        constexpr qsizetype kLongestQuote = 80;
        QStringList good = m_goodPatterns;
        QStringList bad = m_patterns;
        for (const auto& [i, j] : pairs) {
            good[i].clear();
            bad[j].clear();
        }
        qsizetype spare = 0;
        for (qsizetype i = 0; i < good.size() && m_found.doubt.isEmpty(); ++i) {
            if (const Variation variation = m_good.m_variations.value(i);
                !good[i].isEmpty() && (variation.words || variation.all)) {
                ++spare;
            } else if (!good[i].isEmpty()) {
                m_found.doubt = u"it lacks the line \"%1\", which can depend on the layout"_s.arg(
                    m_good.m_lines[i].simplified().left(kLongestQuote));
            }
        }
        for (qsizetype j = 0; j < bad.size() && m_found.doubt.isEmpty(); ++j) {
            if (!bad[j].isEmpty() && spare-- == 0) {
                m_found.doubt = u"it has the extra line \"%1\", which can depend on the layout"_s.arg(
                    m_lines[j].simplified().left(kLongestQuote));
            }
        }
    }

    void add(const OutputDifference& difference, bool varies) {
        constexpr int kMostOfKind = 200;
        ++(varies ? m_found.varying : m_found.unexplained);
        if (varies && m_found.firstVarying.isEmpty()) {
            m_found.firstVarying = difference.line;
        } else if (!varies && m_counts[{difference.kind, difference.isFaint()}]++ < kMostOfKind) {
            m_found.differences << difference;
        }
    }

    void compareNumbers(qsizetype good, qsizetype bad) {
        const qsizetype before = m_found.unexplained + m_found.varying;
        if (m_good.m_lines[good] != m_lines[bad]) {
            const Variation variation = m_good.m_variations.value(good);
            const QVector<PrintedNumber> right = fieldsIn(m_good.m_lines[good]);
            const QVector<PrintedNumber> own = fieldsIn(m_lines[bad]);
            for (qsizetype i = 0; right.size() == own.size() && i < own.size(); ++i) {
                if (!numbersDiffer(right[i], own[i], m_rules)) {
                    continue;
                }
                // Two rows of stars are a bar or a banner.
                const bool isCount = (isWholeNumber(own[i]) && isWholeNumber(right[i])) ||
                                     (own[i].text.startsWith(u'*') && right[i].text.startsWith(u'*'));
                const OutputDifference one{isCount ? Kind::Integer : Kind::Real,
                                           bad,
                                           m_lines[bad],
                                           m_good.m_lines[good],
                                           i,
                                           own[i].text,
                                           right[i].text};
                if (!m_rules.isExcused || !m_rules.isExcused(one)) {
                    add(one, variation.all || variation.columns.contains(i));
                }
            }
        }
        m_found.agreeing += before == m_found.unexplained + m_found.varying ? 1 : 0;
    }

    /// Threads print in any order, and tables are sorted by time.
    void pairMovedLines(QVector<LinePair>& unequal) {
        QStringList good;
        QStringList bad;
        for (const auto& [i, j] : std::as_const(unequal)) {
            good << m_goodPatterns.value(i, u" "_s); // no pattern has blanks
            bad << m_patterns.value(j, u"  "_s);
        }
        for (const auto& [i, j] : pairByPattern(good, bad, false)) {
            compareNumbers(std::exchange(unequal[i].first, kNoLine),
                           std::exchange(unequal[j].second, kNoLine));
        }
    }

    void compareWords(qsizetype good, qsizetype bad) {
        if (m_goodPatterns.value(good) == m_patterns.value(bad)) {
            return;
        }
        const Variation variation = m_good.m_variations.value(good);
        add({Kind::Text, bad != kNoLine ? bad : good, m_lines.value(bad), m_good.m_lines.value(good)},
            good == kNoLine ? m_good.m_lengthVaries : variation.words || variation.all);
        if (variation.words && bad != kNoLine) {
            compareNumbers(good, bad);
        }
    }

    const GoodOutput& m_good;
    const OutputRules& m_rules;
    const QStringList m_lines;
    const QStringList m_patterns;
    const QStringList m_goodPatterns;
    std::map<std::pair<Kind, bool>, int> m_counts;
    OutputComparison m_found;
};

GoodOutput::GoodOutput(QByteArray bytes)
    : m_bytes(std::move(bytes)), m_isBinary(m_bytes.count('\0') > m_bytes.count('\n') / 4),
      m_lines(m_isBinary ? QStringList() : outputLines(m_bytes)),
      m_varyingWords(m_isBinary ? m_bytes.size() / kBinaryWord + 1 : 0) {}

void GoodOutput::addVariant(const QByteArray& bytes, bool isComplete) {
    if (bytes == m_bytes) {
        return;
    }
    if (m_isBinary) {
        for (qsizetype i = 0; isComplete && bytes.size() == m_bytes.size() && i < bytes.size(); ++i) {
            if (bytes[i] != m_bytes.at(i)) {
                m_varyingWords.setBit(i / kBinaryWord);
            }
        }
        return;
    }
    const QStringList lines = outputLines(isComplete ? bytes : bytes.first(bytes.lastIndexOf('\n') + 1));
    const QStringList own = patternsOf(m_lines);
    const QStringList other = patternsOf(lines);
    QVector<LinePair> pairs = pairInOrder(own, other);
    while (!isComplete && !pairs.isEmpty() &&
           own.value(pairs.last().first, u" "_s) != other.value(pairs.last().second)) {
        pairs.removeLast(); // its last words have no counterparts
    }
    for (const auto& [i, j] : std::as_const(pairs)) {
        if (i != kNoLine && j != kNoLine) {
            addVariantLine(i, lines[j]);
        } else if (!isComplete) { // from here on it has taken another way
            break;
        } else {
            m_lengthVaries = true;
            m_variations[i].all = i != kNoLine;
        }
    }
}

void GoodOutput::addVariantLine(qsizetype index, const QString& line) {
    const QString& own = m_lines.at(index);
    if (own == line) {
        return;
    }
    Variation& variation = m_variations[index];
    variation.words = variation.words || patternOf(own) != patternOf(line);
    const QVector<PrintedNumber> numbers = fieldsIn(own);
    const QVector<PrintedNumber> others = fieldsIn(line);
    // A timer that overflows its field takes a number away.
    for (qsizetype i = 0; i < numbers.size(); ++i) {
        if (numbers.size() == others.size()
                ? numbers[i].text != others[i].text
                : std::ranges::count(others, numbers[i].text, &PrintedNumber::text) == 0) {
            variation.columns << i;
        }
    }
}

OutputComparison GoodOutput::compareBytes(const QByteArray& bad) const {
    OutputComparison found;
    const qsizetype common = std::min(bad.size(), m_bytes.size());
    const auto addAt = [&found](qsizetype position) {
        if (found.unexplained++ == 0) {
            found.differences << OutputDifference{OutputDifference::Kind::Bytes, position};
        }
    };
    for (qsizetype i = 0; i < common; ++i) {
        if (bad[i] == m_bytes[i]) {
            ++found.agreeing;
        } else if (m_varyingWords[i / kBinaryWord]) {
            ++found.varying;
        } else {
            addAt(i);
        }
    }
    if (bad.size() != m_bytes.size()) {
        addAt(common);
    }
    return found;
}

OutputComparison GoodOutput::compare(const QByteArray& bad, const OutputRules& rules) const {
    if (bad == m_bytes) {
        OutputComparison equal;
        equal.agreeing = m_isBinary ? bad.size() : m_lines.size();
        return equal;
    }
    return m_isBinary ? compareBytes(bad) : Comparer(*this, bad, rules).run();
}

} // namespace stopline::explain
