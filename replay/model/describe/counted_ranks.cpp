#include "replay/model/describe/counted_ranks.h"

#include "replay/model/describe/words.h"
#include "replay/model/timeline/rank_count.h"

namespace stopline {

QString countedRanksText(const QVector<int>& ranks) {
    return rankSetText(ranks) + QString::fromStdString(replay::rankCountSuffix({ranks.begin(), ranks.end()}));
}

QString countedRanksText(const QVector<RankId>& ranks) {
    QVector<int> numbers;
    for (const RankId rank : ranks) {
        numbers << rank.value();
    }
    return countedRanksText(numbers);
}

} // namespace stopline
