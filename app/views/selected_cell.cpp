#include "app/views/selected_cell.h"

#include <QObject>
#include <QRegularExpression>

#include <algorithm>

namespace stopline::app {

std::optional<qint64> SelectedCell::elementIn(const replay::ArrayData& array) const {
    static const QRegularExpression kSeparators(QStringLiteral(R"([][(),])"));
    const replay::ArrayLayout& layout = array.layout();
    const QStringList numbers = subscripts.split(kSeparators, Qt::SkipEmptyParts);
    if (array.rank() != rank || numbers.size() != layout.axes.size()) {
        return std::nullopt;
    }
    qint64 index = 0;
    for (qsizetype axis = numbers.size(); axis-- > 0;) {
        const qint64 subscript = numbers[layout.fortran ? axis : numbers.size() - 1 - axis].toLongLong();
        index = index * layout.axes[axis].length + subscript - layout.axes[axis].first;
    }
    return index >= 0 && index < array.count() && layout.label(index) == subscripts ? std::optional(index)
                                                                                    : std::nullopt;
}

std::optional<ArrayMark> SelectedCell::markIn(const replay::WholeArray& whole) const {
    for (const replay::ArrayBlock& block : whole.blocks) {
        const std::optional<qint64> element = elementIn(*block.data);
        if (!element) {
            continue;
        }
        ArrayMark mark{{},
                       QObject::tr("%1 of rank %2: %3")
                           .arg(subscripts)
                           .arg(rank.value())
                           .arg(block.data->value(*element))};
        qint64 rest = *element;
        for (std::size_t axis = 0; axis < mark.point.size(); ++axis) {
            const qint64 length = block.lengthWithGhosts(axis);
            mark.point[axis] = block.origin[axis] + std::clamp<qint64>(rest % length - block.ghosts[axis], 0,
                                                                       block.extent[axis] - 1);
            rest /= length;
        }
        return mark;
    }
    return std::nullopt;
}

} // namespace stopline::app
