#include "replay/analyses/explain/results/text_layout.h"

#include "gdbmi/source/number_scanner.h"
#include "replay/analyses/explain/results/output_files.h"
#include "replay/analyses/explain/results/printed_numbers.h"
#include "replay/analyses/explain/results/text_lines.h"

#include <algorithm>
#include <cmath>

namespace stopline::explain {

using namespace Qt::StringLiterals;
using source::NumberField;
using source::NumberScanner;

namespace {

constexpr double kTextResidue = 1e-13;

/// A NaN cannot be sorted.
double sortable(double value) {
    return std::isnan(value) ? HUGE_VAL : value;
}

struct TableRow {
    std::string words;
    std::vector<double> values;

    TableRow& read(std::string_view line) {
        words.clear();
        values.clear();
        std::size_t end = 0;
        const auto addWords = [&](std::size_t upTo) {
            std::ranges::copy_if(line.substr(end, upTo - end), std::back_inserter(words),
                                 [](char c) { return c > ' ' && c <= '~'; });
            words += ' ';
        };
        for (NumberScanner scanner(line); const auto field = scanner.next();) {
            addWords(field->begin);
            end = field->end();
            values.push_back(sortable(field->value()));
        }
        addWords(line.size());
        return *this;
    }
};

std::string wordsOfRow(const QString& line) {
    return TableRow().read(line.toStdString()).words;
}

void forEachRow(const QString& path, QDeadlineTimer deadline,
                const std::function<void(const TableRow&)>& visit) {
    TextLines file(path);
    TableRow row;
    for (std::string_view line = file.read(1); !line.empty() && !deadline.hasExpired(); line = file.read(1)) {
        visit(row.read(line));
    }
}

double roundingOf(const QString& number) {
    const std::string text = number.toStdString();
    return NumberScanner(text).next().value_or(NumberField()).rounding();
}

/// Of the lines with the same words as a differing one.
struct Census {
    qsizetype lines = 0;
    qsizetype occurrences = 0; ///< of the bad number
};

/// With `isGood`, nearly equal numbers count too.
std::vector<Census> takeCensus(const QString& path, const QVector<OutputDifference>& suspects,
                               const FileRules& rules, bool isGood) {
    struct Wanted {
        std::size_t index;
        double least;
    };
    struct Table {
        qsizetype lines = 0;
        std::multimap<double, Wanted> byMost;
    };
    std::map<std::string, Table> tables;
    std::vector<Census> all;
    for (const OutputDifference& one : suspects) {
        const double value = sortable(PrintedNumber{one.number}.value());
        const double tolerated = rules.tolerance.absolute + rules.tolerance.relative * std::abs(value);
        const double reach = isGood && std::isfinite(value) ? std::max(tolerated, roundingOf(one.number)) : 0;
        tables[wordsOfRow(isGood ? one.goodLine : one.line)].byMost.emplace(
            value + reach, Wanted{all.size(), value - reach});
        all.emplace_back();
    }
    forEachRow(path, rules.deadline, [&](const TableRow& row) {
        if (const auto found = tables.find(row.words); found != tables.end()) {
            Table& table = found->second;
            ++table.lines;
            for (const double value : row.values) {
                for (auto one = table.byMost.lower_bound(value);
                     one != table.byMost.end() && one->second.least <= value; ++one) {
                    ++all[one->second.index].occurrences;
                }
            }
        }
    });
    for (const auto& [words, table] : tables) {
        for (const auto& [most, one] : table.byMost) {
            all[one.index].lines = table.lines;
        }
    }
    return all;
}

double distanceIn(const OutputDifference& one) {
    return std::abs(PrintedNumber{one.number}.value() - PrintedNumber{one.goodNumber}.value());
}

/// The rounding error of a sum that is zero has any sign, and its neighbours in the line show the scale.
bool isCancelled(const OutputDifference& one) {
    constexpr double kLeastResidue = 1e-19;
    return one.isFaint() && one.number.toDouble() * one.goodNumber.toDouble() <= 0 &&
           std::ranges::any_of(numbersIn(one.goodLine), [&one](const PrintedNumber& other) {
               const double share = distanceIn(one) / std::min(std::abs(other.value()), 1.0);
               return other.value() != std::floor(other.value()) && share < kTextResidue &&
                      share > kLeastResidue;
           });
}

} // namespace

TextLayout::Largest TextLayout::largestAround(const OutputDifference& one) {
    if (!m_columns) {
        m_columns.emplace();
        forEachRow(m_goodPath, m_rules.deadline, [this](const TableRow& row) {
            std::vector<Largest>& columns = (*m_columns)[row.words];
            columns.resize(row.values.size());
            for (std::size_t i = 0; i < columns.size(); ++i) {
                if (const double size = std::abs(row.values[i]);
                    size > columns[i].back() && std::ranges::count(columns[i], size) == 0) {
                    columns[i].back() = size;
                    std::ranges::sort(columns[i], std::greater());
                }
            }
        });
    }
    const std::vector<Largest>& columns = (*m_columns)[wordsOfRow(one.goodLine)];
    return one.column < std::ssize(columns) ? columns[std::size_t(one.column)] : Largest();
}

bool TextLayout::isRounding(const OutputDifference& one) {
    constexpr double kLargestResidue = 1e-6; // it saves most wrong files a pass
    const double distance = distanceIn(one);
    return one.isReal() &&
           (distance <= roundingOf(one.number) || isCancelled(one) ||
            (distance < kLargestResidue && distance < kTextResidue * largestAround(one).back()));
}

void TextLayout::dropEffects(OutputComparison& found) {
    // A single differing number has not changed places with another.
    const bool mayHaveMoved = found.unexplained > 1 || !found.doubt.isEmpty();
    const QVector<OutputDifference> suspects = std::exchange(found.differences, {});
    const auto bad = mayHaveMoved ? takeCensus(m_path, suspects, m_rules, false) : std::vector<Census>();
    const auto good = mayHaveMoved ? takeCensus(m_goodPath, suspects, m_rules, true) : std::vector<Census>();
    for (std::size_t i = 0; i < std::size_t(suspects.size()); ++i) {
        const OutputDifference& one = suspects[qsizetype(i)];
        const bool isNew =
            !mayHaveMoved || (bad[i].lines == good[i].lines && bad[i].occurrences > good[i].occurrences);
        const bool mayBeResidue =
            one.isFaint() && (one.number.toDouble() * one.goodNumber.toDouble() <= 0 ||
                              distanceIn(one) < kTextResidue * largestAround(one).front());
        if (m_rules.deadline.hasExpired()) {
            found.gap = kNoTimeForFile;
        } else if (!one.isReal() || (isNew && !mayBeResidue)) {
            found.differences << one;
        } else if (found.gap.isEmpty()) {
            found.gap =
                u"line %1 differs, but the number of such lines, their order and their rounding can depend on the layout"_s
                    .arg(one.position + 1);
        }
    }
}

} // namespace stopline::explain
