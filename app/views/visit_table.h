#pragma once

#include "replay/debugger/session/api/past_values_api.h"

#include <QAbstractTableModel>

namespace stopline::replay {
class TimeSteps;
}

namespace stopline::app {

/// The visits of a line, rank after rank, with a column for each expression. PastValuesDock owns it.
class VisitTable : public QAbstractTableModel {
  public:
    /// The expression of a query that only lists the visits. It gets no column.
    static constexpr QStringView kNoExpression = u"(0)";

    /// It keeps the references. Call reload() when either changes.
    VisitTable(const replay::PastValues& values, replay::TimeSteps& steps)
        : m_values(values), m_steps(steps) {}
    void reload();
    /// The rank is null if the values have lost the row.
    [[nodiscard]] std::pair<const replay::RankVisits*, std::size_t> visitAt(int row) const;
    /// Returns the row of the rank's last visit up to an event, or of its first one. It is -1 without a
    /// visit.
    [[nodiscard]] int rowNear(RankId rank, EventIndex event) const;

    [[nodiscard]] int rowCount(const QModelIndex& /*parent*/) const override { return m_rows; }
    [[nodiscard]] int columnCount(const QModelIndex& /*parent*/) const override {
        return int(m_titles.size());
    }
    [[nodiscard]] QVariant data(const QModelIndex& index, int role) const override;
    [[nodiscard]] QVariant headerData(int section, Qt::Orientation orientation, int role) const override;

  private:
    const replay::PastValues& m_values;
    replay::TimeSteps& m_steps;
    bool m_hasSteps = false; ///< If it is true, time steps take the place of the event numbers.
    int m_rows = 0;
    QStringList m_titles;
};

} // namespace stopline::app
