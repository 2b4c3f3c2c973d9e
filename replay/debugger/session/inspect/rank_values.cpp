#include "replay/debugger/session/inspect/rank_values.h"

#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/model/describe/counted_ranks.h"

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool isFinite(const AnswerGroup& group) {
    return group.number && std::isfinite(*group.number);
}

long double medianOf(std::vector<long double> values) {
    std::sort(values.begin(), values.end());
    return (values[values.size() / 2] + values[(values.size() - 1) / 2]) / 2;
}

/// An outlier differs from a value that three quarters of the ranks share, or has a modified z-score
/// above 3.5.
void markOutliers(QVector<AnswerGroup>& groups) {
    constexpr long double kDeviations = 3.5 / 0.6745;
    qsizetype total = 0;
    qsizetype largest = 0;
    std::vector<long double> numbers;
    for (const AnswerGroup& group : groups) {
        if (!group.failed) {
            total += group.ranks.size();
            largest = std::max(largest, group.ranks.size());
        }
        if (isFinite(group)) {
            numbers.insert(numbers.end(), std::size_t(group.ranks.size()), *group.number);
        }
    }
    if (total >= 4 && largest * 4 >= total * 3) {
        for (AnswerGroup& group : groups) {
            group.outlier = !group.failed && group.ranks.size() < largest;
        }
    } else if (numbers.size() >= 4) {
        const long double median = medianOf(numbers);
        for (long double& number : numbers) {
            number = std::abs(number - median);
        }
        long double spread = medianOf(numbers);
        if (spread == 0) { // most values are equal: the mean deviation stands in
            spread = std::accumulate(numbers.begin(), numbers.end(), 0.0L) / numbers.size();
        }
        for (AnswerGroup& group : groups) {
            group.outlier = isFinite(group) && std::abs(*group.number - median) > kDeviations * spread;
        }
    }
}

} // namespace

QString AnswerGroup::mark() const {
    if (failed) {
        return u"error"_s;
    }
    if (number && !std::isfinite(*number)) {
        return std::isnan(*number) ? u"NaN"_s : u"infinite"_s;
    }
    return outlier ? u"outlier"_s : QString();
}

QString AnswerGroup::doubt() const {
    return doubts.keys().join(u"; ");
}

QStringList AnswerGroup::doubtLines() const {
    QStringList lines;
    for (auto one = doubts.begin(); one != doubts.end(); ++one) {
        lines << u"[%1]     %2"_s.arg(ranksText(one.value()), one.key());
    }
    return lines;
}

std::optional<long double> numberIn(const QString& value) {
    const QString text = value.section(u" '"_s, 0, 0); // a char is "65 'A'"
    if (text.startsWith(u"nan(") || text.startsWith(u"-nan(")) {
        return std::nanl("");
    }
    bool ok = false;
    if (const qlonglong whole = text.toLongLong(&ok); ok) {
        return whole;
    }
    if (const qulonglong large = text.toULongLong(&ok); ok) {
        return large;
    }
    const double real = text.toDouble(&ok);
    return ok ? std::optional<long double>(real) : std::nullopt;
}

QVector<AnswerGroup> groupAnswers(const QVector<RankAnswer>& answers) {
    QVector<AnswerGroup> groups;
    std::map<std::pair<bool, QString>, qsizetype> positions;
    for (const RankAnswer& answer : answers) {
        const auto [position, added] = positions.try_emplace({answer.failed, answer.text}, groups.size());
        if (added) {
            groups.append(
                {{}, answer.text, answer.failed, answer.failed ? std::nullopt : numberIn(answer.text)});
        }
        groups[position->second].ranks << answer.rank;
        if (!answer.doubt.isEmpty()) {
            groups[position->second].doubts[answer.doubt] << answer.rank;
        }
    }
    markOutliers(groups);
    return groups;
}

QString extremesText(const QVector<AnswerGroup>& groups) {
    QVector<AnswerGroup> finite;
    std::copy_if(groups.begin(), groups.end(), std::back_inserter(finite), isFinite);
    if (finite.size() < 2) {
        return {};
    }
    const auto [low, high] =
        std::minmax_element(finite.cbegin(), finite.cend(),
                            [](const AnswerGroup& a, const AnswerGroup& b) { return *a.number < *b.number; });
    return u"min %1 (%2), max %3 (%4)"_s.arg(low->text, rankListText(low->ranks), high->text,
                                             rankListText(high->ranks));
}

QStringList answerLines(const QVector<AnswerGroup>& groups) {
    QStringList lines;
    for (const AnswerGroup& group : groups) {
        const QString prefix = u"[%1] "_s.arg(countedRanksText(group.ranks));
        for (const QString& line : group.text.split(u'\n', Qt::SkipEmptyParts)) {
            lines << prefix + line;
        }
        lines << group.doubtLines();
    }
    return lines;
}

} // namespace stopline::replay
