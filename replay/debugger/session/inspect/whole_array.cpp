#include "replay/debugger/session/inspect/whole_array.h"

#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString joinSubscripts(const WholeArray& array, QStringList parts) {
    if (array.fortran) {
        return u'(' + parts.join(u',') + u')';
    }
    std::ranges::reverse(parts);
    return u'[' + parts.join(u"][") + u']';
}

} // namespace

qint64 ArrayBlock::elementAt(const ArrayPoint& point) const {
    qint64 index = 0;
    for (std::size_t axis = point.size(); axis-- > 0;) {
        index = index * lengthWithGhosts(axis) + point[axis] - origin[axis] + ghosts[axis];
    }
    return index;
}

bool ArrayBlock::overlaps(const ArrayBlock& other) const {
    for (std::size_t axis = 0; axis < origin.size(); ++axis) {
        if (origin[axis] >= other.origin[axis] + other.extent[axis] ||
            other.origin[axis] >= origin[axis] + extent[axis]) {
            return false;
        }
    }
    return true;
}

QString WholeArray::label(const ArrayPoint& point) const {
    QStringList parts;
    for (std::size_t axis = 0; axis < dimensions; ++axis) {
        parts << QString::number(point[axis]);
    }
    return joinSubscripts(*this, parts);
}

QString WholeArray::shapeText(const ArrayPoint& first, const ArrayPoint& length) const {
    QStringList parts;
    for (std::size_t axis = 0; axis < dimensions; ++axis) {
        parts << u"%1:%2"_s.arg(first[axis]).arg(first[axis] + length[axis] - (fortran ? 1 : 0));
    }
    return joinSubscripts(*this, parts);
}

ArrayScan::ArrayScan(std::shared_ptr<const WholeArray> array, std::optional<Plane> plane)
    : m_array(std::move(array)), m_plane(plane) {
    if (!plane) {
        return;
    }
    m_axes = {plane->fixedAxis == 0 ? 1U : 0U, plane->fixedAxis == 2 ? 1U : 2U};
    for (std::size_t side = 0; side < 2; ++side) {
        const qint64 length = m_array->extent[m_axes[side]];
        m_perCell[side] = (length + kMostCells - 1) / kMostCells;
        m_cells[side] = (length + m_perCell[side] - 1) / m_perCell[side];
    }
    m_picture.resize(std::size_t(m_cells[0] * m_cells[1]));
}

bool ArrayScan::crosses(const ArrayBlock& block) const {
    const qint64 depth = m_plane ? m_plane->subscript - block.origin[m_plane->fixedAxis] : 0;
    return !m_plane || (depth >= 0 && depth < block.extent[m_plane->fixedAxis]);
}

bool ArrayScan::advance(Deadline deadline) {
    constexpr qint64 kElementsPerCheck = 8192;
    for (; m_block < m_array->blocks.size(); ++m_block, m_next = 0) {
        const ArrayBlock& block = m_array->blocks[m_block];
        ArrayPoint first = block.origin;
        ArrayPoint length = block.extent;
        if (m_plane) {
            first[m_plane->fixedAxis] = m_plane->subscript;
            length[m_plane->fixedAxis] = crosses(block) ? 1 : 0;
        }
        for (const qint64 count = length[0] * length[1] * length[2]; m_next < count;) {
            const qint64 row = m_next / length[0];
            const ArrayPoint point{first[0] + m_next % length[0], first[1] + row % length[1],
                                   first[2] + row / length[1]};
            add({&block, point, block.data->value(block.elementAt(point))});
            ++m_next;
            if (m_count % kElementsPerCheck == 0 && deadline.passed()) {
                return false;
            }
        }
    }
    return true;
}

void ArrayScan::add(const ArrayCell& element) {
    const bool finite = std::isfinite(element.value);
    ++m_count;
    if (finite) {
        m_sum += element.value;
        m_lowest = element.value < m_range.low ? element : m_lowest;
        m_highest = element.value > m_range.high ? element : m_highest;
    } else if (m_nonFinite++ == 0) {
        m_firstNonFinite = element;
    }
    m_range.add(element.value);
    if (element.value != 0) {
        m_magnitudes.add(std::abs(element.value));
    }
    if (m_plane) {
        const auto along = [&](std::size_t side) {
            return (element.point[m_axes[side]] - m_array->origin[m_axes[side]]) / m_perCell[side];
        };
        ArrayCell& cell = m_picture[std::size_t(along(1) * m_cells[0] + along(0))];
        if (cell.block == nullptr ||
            (std::isfinite(cell.value) && (!finite || std::abs(element.value) > std::abs(cell.value)))) {
            cell = element;
        }
    }
}

QString ArrayScan::statisticsText() const {
    QStringList parts{m_count == 1 ? u"1 value"_s : u"%1 values"_s.arg(m_count)};
    if (!m_range.empty()) {
        parts << u"min %1 at %2"_s.arg(m_lowest.text(), m_array->label(m_lowest.point));
        parts << u"max %1 at %2"_s.arg(m_highest.text(), m_array->label(m_highest.point));
        parts << u"mean %1"_s.arg(double(m_sum / (m_count - m_nonFinite)), 0, 'g', 9);
    }
    if (m_nonFinite > 0) {
        parts << u"%1 NaN or infinite (first at %2 on rank %3)"_s.arg(m_nonFinite)
                     .arg(m_array->label(m_firstNonFinite.point),
                          rankText(m_firstNonFinite.block->data->rank()));
    }
    return parts.join(u", ");
}

} // namespace stopline::replay
