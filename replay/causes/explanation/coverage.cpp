#include "replay/causes/explanation/coverage.h"

#include "replay/checks/findings/finding.h"

#include <algorithm>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

QString withCapital(const QString& text) {
    return text.left(1).toUpper() + text.mid(1);
}

} // namespace

void Coverage::addGap(RankId rank, const QString& reason) {
    const auto same = std::ranges::find(gaps, reason, &Gap::reason);
    (same != gaps.end() ? *same : gaps.emplace_back(Gap{reason})).ranks << rank;
}

QString Coverage::ruledOutText() const {
    if (gaps.empty()) {
        return withCapital(subject) + u'.';
    }
    const bool concernsAll = std::ranges::any_of(gaps, [](const Gap& one) { return one.ranks.isEmpty(); });
    return concernsAll || complete.isEmpty()
               ? QString()
               : u"%1, on %2 only."_s.arg(withCapital(subject), replay::ranksPhrase(complete));
}

QString Coverage::gapText() const {
    QStringList parts;
    for (const Gap& gap : gaps) {
        parts << (gap.ranks.isEmpty() ? gap.reason
                                      : u"on %1, %2"_s.arg(replay::ranksPhrase(gap.ranks), gap.reason));
    }
    return parts.isEmpty() ? QString() : u"%1: %2."_s.arg(withCapital(subject), parts.join(u"; "));
}

} // namespace stopline::explain
