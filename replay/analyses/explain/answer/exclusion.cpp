#include "replay/analyses/explain/answer/exclusion.h"

#include "replay/analyses/checks/findings/finding.h"

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

QString withCapital(const QString& text) {
    return text.left(1).toUpper() + text.mid(1);
}

} // namespace

QString Exclusion::ruledOutText() const {
    if (coverage.extent() == replay::Coverage::Extent::Whole) {
        return withCapital(subject) + u'.';
    }
    const QVector<RankId> complete = coverage.completeRanks();
    return complete.isEmpty() ? QString()
                              : u"%1, on %2 only."_s.arg(withCapital(subject), replay::ranksPhrase(complete));
}

QString Exclusion::gapText() const {
    return coverage.gaps().empty() ? QString() : u"%1: %2."_s.arg(withCapital(subject), coverage.gapText());
}

} // namespace stopline::explain
