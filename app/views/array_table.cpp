#include "app/views/array_table.h"

#include "app/widgets/theme.h"
#include "replay/model/describe/words.h"

#include <QGuiApplication>
#include <QSet>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

void ArrayTable::setArrays(const Arrays& arrays) {
    beginResetModel();
    m_arrays = arrays;
    m_ends.clear();
    m_rows = 0;
    for (const auto& array : arrays) {
        m_ends << m_ends.value(m_ends.size() - 1) + array->layout().columns();
        m_rows = std::max(m_rows, array->layout().rows());
    }
    endResetModel();
}

int ArrayTable::rowCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : int(std::min<qint64>(m_rows, kMaxSections));
}

int ArrayTable::columnCount(const QModelIndex& parent) const {
    return parent.isValid() ? 0 : int(std::min<qint64>(m_ends.value(m_ends.size() - 1), kMaxSections));
}

qsizetype ArrayTable::arrayOf(int column) const {
    return std::upper_bound(m_ends.begin(), m_ends.end(), column) - m_ends.begin();
}

std::pair<const ArrayData*, qint64> ArrayTable::elementAt(const QModelIndex& index) const {
    if (!index.isValid()) {
        return {};
    }
    const qsizetype which = arrayOf(index.column());
    const ArrayData& array = *m_arrays[which];
    const qint64 element = index.row() * array.layout().columns() + index.column() - m_ends.value(which - 1);
    return {element < array.count() ? &array : nullptr, element};
}

QModelIndex ArrayTable::indexOf(qsizetype array, qint64 element) const {
    const qint64 columns = m_arrays[array]->layout().columns();
    return index(int(element / columns), int(m_ends.value(array - 1) + element % columns));
}

QVariant ArrayTable::data(const QModelIndex& index, int role) const {
    const auto [array, element] = elementAt(index);
    if (array == nullptr) {
        return {};
    }
    const bool rounds = array->layout().element == ArrayLayout::Element::Real;
    switch (role) {
    case Qt::DisplayRole:
        return rounds ? QString::number(array->value(element), 'g', 7) : array->text(element);
    case Qt::ToolTipRole:
        return tr("rank %1: %2 = %3")
            .arg(rankText(array->rank()), array->layout().label(element), array->text(element));
    case Qt::TextAlignmentRole:
        return int(Qt::AlignRight | Qt::AlignVCenter);
    case Qt::ForegroundRole:
        return std::isfinite(array->value(element))
                   ? QVariant()
                   : QVariant(accent(Accent::Red, isDark(QGuiApplication::palette())));
    default:
        return {};
    }
}

QVariant ArrayTable::headerData(int section, Qt::Orientation orientation, int role) const {
    if (role != Qt::DisplayRole || m_arrays.isEmpty()) {
        return {};
    }
    if (orientation == Qt::Vertical) {
        QSet<QString> labels;
        for (const auto& array : m_arrays) {
            if (section < array->layout().rows()) {
                labels << array->layout().rowLabel(section);
            }
        }
        return labels.size() == 1 ? *labels.cbegin()
                                  : tr("row %1").arg(section + 1); // the ranks' bounds differ
    }
    const qsizetype which = arrayOf(section);
    const QString rank = tr("rank %1").arg(rankText(m_arrays[which]->rank()));
    const QString label = m_arrays[which]->layout().columnLabel(section - m_ends.value(which - 1));
    if (label.isEmpty()) {
        return rank;
    }
    if (m_arrays.size() == 1) {
        return label;
    }
    return (m_arrays[which]->layout().fortran ? u"%1 (%2)"_s : u"%1 [%2]"_s).arg(rank, label);
}

} // namespace stopline::app
