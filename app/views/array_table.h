#pragma once

#include "replay/debugger/session/inspect/array_data.h"

#include <QAbstractTableModel>

namespace stopline::app {

/// The slices of several ranks, side by side. ArrayDock owns it.
class ArrayTable : public QAbstractTableModel {
  public:
    /// Qt's headers keep a record for each row and column.
    static constexpr int kMaxSections = 1'000'000;

    void setArrays(const replay::Arrays& arrays);
    [[nodiscard]] bool truncated() const {
        return m_rows > kMaxSections || m_ends.value(m_ends.size() - 1) > kMaxSections;
    }
    /// Returns the array and element of a cell. The array is null beyond its end.
    [[nodiscard]] std::pair<const replay::ArrayData*, qint64> elementAt(const QModelIndex& index) const;
    [[nodiscard]] QModelIndex indexOf(qsizetype array, qint64 element) const;

    [[nodiscard]] int rowCount(const QModelIndex& parent) const override;
    [[nodiscard]] int columnCount(const QModelIndex& parent) const override;
    [[nodiscard]] QVariant data(const QModelIndex& index, int role) const override;
    [[nodiscard]] QVariant headerData(int section, Qt::Orientation orientation, int role) const override;

  private:
    [[nodiscard]] qsizetype arrayOf(int column) const;

    replay::Arrays m_arrays;
    QVector<qint64> m_ends; ///< The column after each array.
    qint64 m_rows = 0;
};

} // namespace stopline::app
