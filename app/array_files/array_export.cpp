#include "app/array_files/array_export.h"

#include "app/array_files/npy_file.h"
#include "app/array_files/png_file.h"
#include "app/dispatch/script_line.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The lengths of a slice's ranges, the fastest first. A single index is no range.
QVector<qint64> rangeLengths(const ArrayLayout& layout) {
    QVector<qint64> lengths;
    for (const ArrayLayout::Axis& axis : layout.axes) {
        if (!axis.fixed) {
            lengths << axis.length;
        }
    }
    return lengths;
}

} // namespace

bool ArrayExport::isNamedIn(QString text) {
    const Result<ArrayExport> clause = take(text);
    return !clause || clause.value().format != Format::None;
}

Result<ArrayExport> ArrayExport::take(QString& text) {
    // `npy` is also a common name of a variable. As such, it follows an operator or `offset`.
    static const QRegularExpression keyword(uR"( (csv) |(?<=[\w\])])(?<! offset) +(npy|png) )"_s);
    const QRegularExpressionMatch match = keyword.match(text);
    if (!match.hasMatch()) {
        return ArrayExport{};
    }
    const QString name = match.captured(match.lastCapturedIndex());
    const QStringList file = splitWords(text.mid(match.capturedEnd()));
    if (file.size() != 1) {
        return failure(u"`%1 FILE` comes last; quote a name that has spaces"_s.arg(name));
    }
    text.truncate(match.capturedStart());
    static const QMap<QString, Format> formats{
        {u"csv"_s, Format::Csv}, {u"npy"_s, Format::Npy}, {u"png"_s, Format::Png}};
    return ArrayExport{formats.value(name), file.first()};
}

Result<QString> ArrayExport::write(const Arrays& arrays, const Proceed& proceed) const {
    if (format == Format::Csv) {
        const Status written = writeCsv(arrays, path, proceed);
        return written ? Result<QString>(QString()) : written.error();
    }
    if (arrays.size() != 1) {
        return failure(
            u"the file holds one array. Choose one rank with `rank N`, or join all with `whole-array`."_s);
    }
    const ArrayData& array = *arrays.first();
    const QVector<qint64> lengths = rangeLengths(array.layout());
    if (format == Format::Npy) {
        return writeNpy(array.layout(), lengths, array.bytes(), path, proceed);
    }
    if (lengths.size() > 2) {
        return failure(u"a picture shows one or two ranges. Give a single index for the others."_s);
    }
    WholeArray whole;
    whole.dimensions = std::size_t(lengths.size());
    whole.extent = {lengths.value(0, 1), lengths.value(1, 1), 1};
    whole.blocks.push_back({.data = arrays.first(), .extent = whole.extent});
    return writePng(whole, path, proceed);
}

Result<QString> ArrayExport::write(const WholeArray& whole, const Proceed& proceed) const {
    if (format == Format::Csv) {
        return failure(u"a whole array is written as `npy` or `png`. `array` writes CSV."_s);
    }
    return format == Format::Npy ? writeNpy(whole, path, proceed) : writePng(whole, path, proceed);
}

} // namespace stopline::app
