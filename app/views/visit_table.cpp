#include "app/views/visit_table.h"

#include "app/widgets/short_numbers.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <QTextDocument>

#include <algorithm>

namespace stopline::app {

using namespace replay;

void VisitTable::reload() {
    m_hasSteps =
        !m_values.ranks.empty() && std::ranges::all_of(m_values.ranks, [this](const RankVisits& one) {
            return m_steps.chosen(one.rank) != nullptr;
        });
    QStringList titles{tr("Rank"), tr("Visit"), m_hasSteps ? tr("Time step") : tr("After event")};
    if (!m_values.axis.isEmpty()) {
        titles.last() = tr("Moment");
    }
    if (m_values.query.expression != kNoExpression) {
        titles << m_values.query.expression << m_values.query.further;
    }
    int rows = 0;
    for (const RankVisits& rank : m_values.ranks) {
        rows += int(rank.visits.size());
    }
    if (rows != m_rows || titles != m_titles) {
        beginResetModel();
        m_rows = rows;
        m_titles = titles;
        endResetModel();
    } else if (rows > 0) { // the view keeps its selection and place
        emit dataChanged(index(0, 0), index(rows - 1, int(titles.size()) - 1));
    }
}

std::pair<const RankVisits*, std::size_t> VisitTable::visitAt(int row) const {
    auto rest = std::size_t(row);
    for (const RankVisits& rank : m_values.ranks) {
        if (rest < rank.visits.size()) {
            return {&rank, rest};
        }
        rest -= rank.visits.size();
    }
    return {};
}

int VisitTable::rowNear(RankId rank, EventIndex event) const {
    std::ptrdiff_t row = 0;
    for (const RankVisits& one : m_values.ranks) {
        if (one.rank == rank && !one.visits.empty()) {
            const auto passed = std::ranges::count_if(
                one.visits, [event](const seek::Visit& visit) { return visit.event <= event.value(); });
            return int(row + std::max<std::ptrdiff_t>(passed - 1, 0));
        }
        row += std::ssize(one.visits);
    }
    return -1;
}

QVariant VisitTable::data(const QModelIndex& index, int role) const {
    const auto [rank, number] = visitAt(index.row());
    if (rank == nullptr || (role != Qt::DisplayRole && role != Qt::ToolTipRole)) {
        return {};
    }
    const seek::Visit& visit = rank->visits[number];
    QString time = QString::number(visit.event);
    if (!rank->moments.empty()) {
        time = rank->moments.at(number).label;
    } else if (constexpr int kTimeColumn = 2; m_hasSteps && index.column() == kTimeColumn) {
        time = m_steps.numberText(rank->rank, {.event = EventIndex(visit.event), .mark = visit.moment});
    }
    QStringList cells{rank->title.isEmpty() ? rankText(rank->rank) : rank->title,
                      QString::number(visit.number), time, visitValueText(visit.value)};
    std::ranges::transform(visit.further, std::back_inserter(cells), visitValueText);
    const QString text = cells.value(index.column());
    return role == Qt::DisplayRole ? withShortNumbers(text) : Qt::convertFromPlainText(text);
}

QVariant VisitTable::headerData(int section, Qt::Orientation orientation, int role) const {
    return role == Qt::DisplayRole && orientation == Qt::Horizontal ? m_titles.value(section) : QVariant();
}

} // namespace stopline::app
