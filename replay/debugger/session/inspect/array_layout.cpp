#include "replay/debugger/session/inspect/array_layout.h"

#include "replay/debugger/chains/c_type_name.h"

#include <QJsonArray>

namespace stopline::replay {

using namespace Qt::StringLiterals;

Result<ArrayLayout> ArrayLayout::fromJson(const QJsonObject& json) {
    ArrayLayout layout;
    layout.size = json[u"size"].toInt();
    layout.type = json[u"type"].toString();
    layout.fortran = json[u"fortran"].toBool();
    const QString kind = json[u"element"].toString();
    if (kind == u"real") {
        layout.element = Element::Real;
    } else if (kind == u"signed") {
        layout.element = Element::Signed;
    } else {
        layout.element = Element::Unsigned;
    }
    for (const auto block : json[u"blocks"].toArray()) {
        layout.blocks << quint64(block.toInteger());
    }
    double bytes = layout.size;
    for (const QJsonValue axis : json[u"axes"].toArray()) {
        bytes *= std::max(1.0, axis[u"length"].toDouble());
        layout.axes.append({axis[u"first"].toInteger(), std::max<qint64>(0, axis[u"length"].toInteger()),
                            axis[u"step"].toInteger(), axis[u"stride"].toInteger(), axis[u"fixed"].toBool(),
                            axis[u"width"].toInteger()});
    }
    if (bytes > double(kMaxArrayBytes)) {
        return Error{ErrorCode::Unavailable,
                     u"The array is larger than 1 GiB. Take a slice, or give a step."_s};
    }
    if (layout.size < 1 || layout.size > 8 || layout.blocks.isEmpty() ||
        layout.count() % layout.blocks.size() != 0) {
        return Error{ErrorCode::BadAnswer, u"Arrays of %1 cannot be shown."_s.arg(layout.type)};
    }
    return layout;
}

qint64 ArrayLayout::count() const {
    qint64 product = 1;
    for (const Axis& axis : axes) {
        product *= axis.length;
    }
    return product;
}

quint64 ArrayLayout::addressOf(qint64 index) const {
    quint64 address = blocks[blocks.size() == 1 ? 0 : index / (count() / blocks.size())];
    for (const Axis& axis : axes) {
        address += quint64(index % axis.length) * quint64(axis.stride);
        index /= axis.length;
    }
    return address;
}

QString ArrayLayout::memoryOf(qint64 index) const {
    const QString sign = element == Element::Unsigned ? u"unsigned "_s : QString();
    const QString name = sign + cTypeName(element == Element::Real, std::size_t(size));
    return u"*(%1*)0x%2"_s.arg(name).arg(addressOf(index), 0, 16);
}

qint64 ArrayLayout::runLength() const {
    qint64 run = 1;
    for (const Axis& axis : axes) {
        if (axis.length != 1 && axis.stride != run * size) {
            break;
        }
        run *= axis.length;
    }
    return run;
}

std::pair<quint64, quint64> ArrayLayout::blockAround(qint64 index) const {
    quint64 low = blocks[index / (count() / blocks.size())];
    quint64 high = low + quint64(size);
    for (const Axis& axis : axes) {
        (axis.stride < 0 ? low : high) += quint64(axis.length - 1) * quint64(axis.stride);
    }
    return {low, high};
}

qsizetype ArrayLayout::columnAxis() const {
    const auto isRange = [](const Axis& axis) { return !axis.fixed; };
    return std::count_if(axes.begin(), axes.end(), isRange) < 2
               ? -1
               : std::find_if(axes.begin(), axes.end(), isRange) - axes.begin();
}

qint64 ArrayLayout::columns() const {
    return std::max<qint64>(1, axes.value(columnAxis()).length);
}

QString ArrayLayout::columnLabel(qint64 column) const {
    const qsizetype axis = columnAxis();
    return axis < 0 ? QString() : QString::number(axes[axis].first + column * axes[axis].step);
}

QStringList ArrayLayout::subscripts(qint64 index) const {
    QStringList parts;
    for (const Axis& axis : axes) {
        parts.insert(fortran ? parts.size() : 0,
                     QString::number(axis.first + index % axis.length * axis.step));
        index /= axis.length;
    }
    return parts;
}

QString ArrayLayout::bracketed(const QStringList& parts) const {
    return fortran ? u'(' + parts.join(u',') + u')' : u'[' + parts.join(u"][") + u']';
}

QString ArrayLayout::label(qint64 index) const {
    return bracketed(subscripts(index));
}

QString ArrayLayout::rowLabel(qint64 row) const {
    QStringList parts = subscripts(row * columns());
    if (const qsizetype axis = columnAxis(); axis >= 0) {
        parts[fortran ? axis : axes.size() - 1 - axis] = u":"_s;
    }
    return bracketed(parts);
}

QString ArrayLayout::shapeText() const {
    QStringList parts;
    for (const Axis& axis : axes) {
        QString text = QString::number(axis.first);
        if (!axis.fixed) {
            text += u":%1"_s.arg(axis.first + (axis.length - 1) * axis.step + (fortran ? 0 : 1));
            text += axis.step == 1 ? QString() : u":%1"_s.arg(axis.step);
        }
        parts.insert(fortran ? parts.size() : 0, text);
    }
    return bracketed(parts);
}

} // namespace stopline::replay
