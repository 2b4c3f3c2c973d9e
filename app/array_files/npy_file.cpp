#include "app/array_files/npy_file.h"

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/inspect/export_file.h"

#include <QBitArray>

#include <bit>
#include <cstring>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

static_assert(std::endian::native == std::endian::little);

QString npyType(const ArrayLayout& layout) {
    if (layout.element == ArrayLayout::Element::Real) {
        return u"<f%1"_s.arg(layout.size);
    }
    return (layout.element == ArrayLayout::Element::Signed ? u"<i%1"_s : u"<u%1"_s).arg(layout.size);
}

QString pythonTuple(const QVector<qint64>& numbers) {
    QStringList words;
    for (const qint64 number : numbers) {
        words << QString::number(number);
    }
    return (words.size() == 1 ? u"(%1,)"_s : u"(%1)"_s).arg(words.join(u", "));
}

QByteArray npyHeader(const ArrayLayout& layout, const QString& shape) {
    constexpr qsizetype kAlignment = 64;
    constexpr qsizetype kLengthBytes = 2;
    const QByteArray magic = QByteArrayLiteral("\x93NUMPY\x01\x00");
    QByteArray text = u"{'descr': '%1', 'fortran_order': %2, 'shape': %3}"_s
                          .arg(npyType(layout), layout.fortran ? u"True"_s : u"False"_s, shape)
                          .toLatin1();
    text.append(kAlignment - 1 - (magic.size() + kLengthBytes + text.size()) % kAlignment, ' ').append('\n');
    return magic + char(text.size() & 0xff) + char(text.size() >> 8) + text;
}

} // namespace

Result<QString> writeNpy(const ArrayLayout& layout, QVector<qint64> lengths, QByteArrayView elements,
                         const QString& path, const ArrayExport::Proceed& proceed) {
    if (!layout.fortran) {
        std::ranges::reverse(lengths);
    }
    const QString shape = pythonTuple(lengths);
    const Status written = writeExportFile(path, kNpyOutput, [&](QIODevice& file) {
        constexpr qsizetype kPieceBytes = 4 << 20;
        bool ok = file.write(npyHeader(layout, shape)) > 0;
        for (qsizetype from = 0; ok && from < elements.size(); from += kPieceBytes) {
            const qsizetype size = std::min(kPieceBytes, elements.size() - from);
            ok = proceed(int(100 * from / elements.size())) &&
                 file.write(elements.data() + from, size) == size;
        }
        return ok;
    });
    if (!written) {
        return written.error();
    }
    return u"wrote %1 with shape %2"_s.arg(path, shape);
}

Result<QString> writeNpy(const WholeArray& whole, const QString& path, const ArrayExport::Proceed& proceed) {
    const ArrayLayout& layout = whole.blocks.front().data->layout();
    const ArrayPoint& extent = whole.extent;
    if (double(extent[0]) * double(extent[1]) * double(extent[2]) * layout.size > double(kMaxArrayBytes)) {
        return failure(
            u"with the gaps between its blocks, the array is larger than 1 GiB. Check the offsets."_s);
    }
    const bool isReal = layout.element == ArrayLayout::Element::Real;
    QBitArray filled(extent[0] * extent[1] * extent[2]);
    QByteArray elements(filled.size() * layout.size, isReal ? '\xff' : '\0'); // all bits set make a NaN
    const ArrayBlock all{.data = nullptr, .origin = whole.origin, .extent = extent};
    for (const ArrayBlock& block : whole.blocks) {
        if (npyType(block.data->layout()) != npyType(layout)) {
            return failure(u"the ranks' elements have different types. Write each rank with `array`."_s);
        }
        for (qint64 row = 0; row < block.extent[1] * block.extent[2]; ++row) {
            const ArrayPoint first{block.origin[0], block.origin[1] + row % block.extent[1],
                                   block.origin[2] + row / block.extent[1]};
            const qint64 to = all.elementAt(first);
            std::memcpy(elements.data() + to * layout.size,
                        block.data->bytes().data() + block.elementAt(first) * layout.size,
                        std::size_t(block.extent[0] * layout.size));
            filled.fill(true, to, to + block.extent[0]);
        }
    }
    const QVector<qint64> lengths(extent.begin(), extent.begin() + whole.dimensions);
    Result<QString> line = writeNpy(layout, lengths, elements, path, proceed);
    if (const qsizetype gaps = filled.count(false); line && gaps > 0) {
        line.value() += u"; %1 elements that no rank has are %2"_s.arg(gaps).arg(isReal ? u"NaN"_s : u"0"_s);
    }
    return line;
}

} // namespace stopline::app
