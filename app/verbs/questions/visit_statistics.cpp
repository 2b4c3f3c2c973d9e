#include "app/verbs/questions/visit_statistics.h"

#include "replay/debugger/session/inspect/visit_values.h"

#include <QJsonObject>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString expressionOfColumn(const VisitQuery& query, std::size_t column) {
    return column == 0 ? query.expression : query.further.value(qsizetype(column) - 1);
}

QString valueAtVisit(const RankVisits& rank, std::uint64_t number, std::size_t column) {
    const auto visit = std::ranges::find(rank.visits, number, &seek::Visit::number);
    if (visit == rank.visits.end()) {
        return {};
    }
    return visitValueText(column == 0 ? visit->value : visit->further.at(column - 1));
}

QString meanOf(const seek::ValueStatistics& all) {
    constexpr int kDigits = 8;
    return QString::number(all.sum / double(all.numbers), 'g', kDigits);
}

} // namespace

QStringList statisticsLines(const VisitQuery& query, const RankVisits& rank) {
    QStringList lines;
    for (std::size_t i = 0; rank.summary && i < rank.summary->statistics.size(); ++i) {
        const seek::ValueStatistics& all = rank.summary->statistics[i];
        QStringList facts;
        if (all.numbers != 0) {
            facts << u"min %1 (visit %2)"_s.arg(valueAtVisit(rank, all.least, i)).arg(all.least)
                  << u"max %1 (visit %2)"_s.arg(valueAtVisit(rank, all.greatest, i)).arg(all.greatest)
                  << u"mean %1"_s.arg(meanOf(all));
        }
        if (all.nans != 0) {
            facts << u"%1 NaN (first at visit %2)"_s.arg(all.nans).arg(all.firstNan);
        }
        lines << u"%1: %2"_s.arg(expressionOfColumn(query, i),
                                 facts.isEmpty() ? u"no numbers"_s : facts.join(u", "));
    }
    return lines;
}

QJsonArray statisticsJson(const VisitQuery& query, const RankVisits& rank) {
    QJsonArray list;
    for (std::size_t i = 0; rank.summary && i < rank.summary->statistics.size(); ++i) {
        const seek::ValueStatistics& all = rank.summary->statistics[i];
        QJsonObject json{{u"expression"_s, expressionOfColumn(query, i)},
                         {u"numbers"_s, qint64(all.numbers)},
                         {u"nans"_s, qint64(all.nans)}};
        if (all.numbers != 0) {
            json[u"min"] = valueAtVisit(rank, all.least, i);
            json[u"max"] = valueAtVisit(rank, all.greatest, i);
            json[u"mean"] = meanOf(all);
        }
        list << json;
    }
    return list;
}

} // namespace stopline::app
