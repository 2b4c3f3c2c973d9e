#include "app/array_files/png_file.h"

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/inspect/export_file.h"

#ifdef QT_GUI_LIB
#include "app/array_files/heat_colour.h"

#include <QImage>
#endif

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

#ifdef QT_GUI_LIB

namespace {

QColor colourOfCell(const ArrayCell& cell, const ValueRange& range) {
    if (cell.block == nullptr) {
        return Qt::transparent;
    }
    return std::isfinite(cell.value) ? heatColour(fractionOfRange(range, cell.value)) : QColor(Qt::red);
}

QImage heatMapOf(const ArrayScan& scan) {
    constexpr int kLongSide = 2 * ArrayScan::kMostCells;
    constexpr int kShortSide = 40;
    QImage image(int(scan.cells(0)), int(scan.cells(1)), QImage::Format_ARGB32);
    for (int y = 0; y < image.height(); ++y) {
        for (int x = 0; x < image.width(); ++x) {
            image.setPixelColor(x, image.height() - 1 - y, colourOfCell(scan.cell(x, y), scan.range()));
        }
    }
    const int zoom = kLongSide / std::max(image.width(), image.height());
    return image.scaled((image.size() * zoom).expandedTo({kShortSide, kShortSide}));
}

} // namespace

Result<QString> writePng(const WholeArray& whole, const QString& path, const ArrayExport::Proceed& proceed) {
    if (whole.extent[0] * whole.extent[1] == 0) {
        return failure(u"the slice is empty, so it has no picture"_s);
    }
    ArrayScan::Plane plane{2, whole.origin[2] + whole.extent[2] / 2};
    ArrayScan scan(std::make_shared<WholeArray>(whole), plane);
    const Status written = writeExportFile(path, kPictureOutput, [&](QIODevice& file) {
        while (!scan.advance(Deadline::slice())) {
            if (!proceed(int(100 * scan.progress()))) {
                return false;
            }
        }
        return heatMapOf(scan).save(&file, "png");
    });
    if (!written) {
        return written.error();
    }
    QString line = u"wrote %1: the fastest subscript runs to the right, and the next one up"_s.arg(path);
    if (whole.dimensions > 2) {
        line += u"; the slowest is %1"_s.arg(plane.subscript);
    }
    if (!scan.range().empty()) {
        line += u"; blue is %1, yellow is %2"_s.arg(scan.range().low).arg(scan.range().high);
    }
    if (scan.nonFiniteCount() > 0) {
        line += u"; red is NaN or infinite"_s;
    }
    return line;
}

#else

Result<QString> writePng(const WholeArray& /*whole*/, const QString& /*path*/,
                         const ArrayExport::Proceed& /*proceed*/) {
    return failure(u"this build cannot draw. Write `npy FILE`, or build with -DSTOPLINE_DIAGRAM=ON."_s);
}

#endif

} // namespace stopline::app
