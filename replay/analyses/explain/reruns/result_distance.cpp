#include "replay/analyses/explain/reruns/result_distance.h"

#include "gdbmi/source/input_text.h"
#include "replay/analyses/explain/reruns/private_results.h"
#include "replay/analyses/explain/results/printed_numbers.h"

#include <QRegularExpression>

#include <QHash>
#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Between 0 and 1.
double relativeGap(double one, double other) {
    constexpr double kRounding = 1e-9;
    const double gap = std::abs(one - other) / (std::abs(one) + std::abs(other));
    if (one == other || gap < kRounding) {
        return 0;
    }
    return std::isfinite(gap) ? gap : 1;
}

} // namespace

ResultDistance::ResultDistance(const Results& baseline, const Results& again, std::set<double> echoes)
    : m_echoes(std::move(echoes)), m_baseline(figuresOf(baseline)) {
    const Figures repeated = figuresOf(again);
    // A rounded timer can keep its value by chance, but seldom together with its neighbours.
    std::set<std::pair<QString, QString>> unsteady; // files and patterns
    std::erase_if(m_baseline, [&](const Figures::value_type& one) {
        const auto other = repeated.find(one.first);
        const bool varies =
            other == repeated.end() || relativeGap(one.second.value, other->second.value) != 0;
        if (varies) {
            unsteady.emplace(std::get<0>(one.first), std::get<1>(one.first));
        }
        return varies;
    });
    std::erase_if(m_baseline, [&unsteady](const Figures::value_type& one) {
        const auto& [file, pattern, column] = one.first;
        const double value = one.second.value;
        return QString::number(value, 'g', 3).toDouble() == value && std::abs(value) < 1 &&
               (unsteady.contains({file, pattern}) || pattern.contains(u"time", Qt::CaseInsensitive));
    });
}

ResultDistance::ResultDistance(const Results& baseline, const Results& examined, const QString& wanted)
    : m_wanted(placeOf(examined, wanted)), m_baseline(figuresOf(baseline)) {}

ResultDistance::Place ResultDistance::placeOf(const Results& results, const QString& wanted) {
    for (const auto& [file, bytes] : results) {
        const QString part = wantedIn(file, wanted);
        QHash<QString, qsizetype> counts;
        for (const QString& line :
             bytes.contains(part.toUtf8()) ? QString::fromUtf8(bytes).split(u'\n') : QStringList()) {
            const QString pattern = explain::patternOf(line);
            if (const auto number = explain::numberAt(line, part)) {
                return {file, pattern, counts[pattern], explain::numbersIn(line.first(number->begin)).size()};
            }
            ++counts[pattern];
        }
    }
    return {{}, {}, -1, 0};
}

ResultDistance::Figures ResultDistance::figureAt(const Results& results, const Place& place) {
    Figures figures;
    qsizetype count = 0;
    const QByteArray bytes = results.contains(place.file) ? results.at(place.file) : QByteArray();
    for (const QString& line : QString::fromUtf8(bytes).split(u'\n')) {
        if (count <= place.line &&
            explain::patternOf(line) == place.pattern) { // of a shorter table, the last row counts
            const QString number = explain::numbersIn(line).value(place.column).text;
            figures[{}] = {source::valueOfNumber(number.toStdString()), line.simplified()};
            ++count;
        }
    }
    return figures;
}

void ResultDistance::addLine(Figures& figures, const QString& file, const QString& line) {
    // Two runs can take the same time by chance.
    static const QRegularExpression kTiming(
        uR"(elapsed|wall|cpu|took|second|\bsecs?\b|\d ?m?s\b|\d:\d\d|%)"_s,
        QRegularExpression::CaseInsensitiveOption);
    if (!line.contains(kTiming)) {
        const QString pattern = explain::patternOf(line);
        int column = 0;
        for (const explain::PrintedNumber& number : explain::numbersIn(line)) {
            const double value = source::valueOfNumber(number.text.toStdString());
            // The rows of a table add up. Of other lines, the last one counts.
            Figure& figure = figures[{file, pattern, column++}];
            const bool adds = !file.isEmpty() && !figure.line.isNull() && pattern.trimmed().isEmpty();
            // The ranks' lines arrive in any order, so of their integers the largest counts.
            if (file.isEmpty() && !figure.line.isNull() && !number.text.contains(u'.') &&
                value < figure.value) {
                continue;
            }
            figure = adds ? Figure{std::abs(figure.value) + std::abs(value), u""_s} : Figure{value, line};
        }
    }
}

ResultDistance::Figures ResultDistance::figuresOf(const Results& results) const {
    if (m_wanted) {
        return figureAt(results, *m_wanted);
    }
    Figures figures;
    for (const auto& [file, bytes] : results) {
        if (source::isPlainText({bytes.constData(), std::size_t(bytes.size())})) {
            for (const QString& line : QString::fromUtf8(bytes).split(u'\n')) {
                addLine(figures, file, line.simplified());
            }
        } else {
            figures[{file, {}, -1}] = {double(qHash(bytes)), {}};
        }
    }
    return figures;
}

ResultDistance::Distance ResultDistance::of(const Results& results) const {
    constexpr double kUnmeasured = 1e-6;
    const Figures figures = figuresOf(results);
    Distance distance;
    double largest = 0;
    for (const auto& [key, good] : m_baseline) {
        const auto own = figures.find(key);
        if (own == figures.end()) { // a title or a file name can differ
            distance.size += m_wanted ? 1 : 0;
            continue;
        }
        const Figure& bad = own->second;
        const bool isEcho =
            !std::isnan(bad.value) && m_echoes.contains(bad.value) && m_echoes.contains(good.value);
        // A flag or a count is often an echo too, and a tiny number the rest of a cancellation.
        constexpr double kTiny = 1e-10;
        const bool tellsLittle =
            !m_wanted && ((std::abs(good.value) < kTiny && std::abs(bad.value) < kTiny) ||
                          (good.value == std::floor(good.value) && bad.value == std::floor(bad.value)));
        double gap = isEcho ? 0 : relativeGap(good.value, bad.value) * (tellsLittle ? kUnmeasured : 1);
        if (const bool isHash = std::get<int>(key) < 0; isHash && gap != 0) {
            gap = kUnmeasured; // It tells only that the bytes differ.
        }
        distance.size += gap;
        if (gap > largest) {
            largest = gap;
            distance.largest = good.line.isEmpty() || bad.line.isEmpty()
                                   ? u"other values in "_s + std::get<0>(key).section(u'/', -1)
                                   : u"\"%1\" instead of \"%2\""_s.arg(bad.line, good.line);
        }
    }
    return distance;
}

} // namespace stopline::replay
