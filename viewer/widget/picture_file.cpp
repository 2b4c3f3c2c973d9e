#include "viewer/widget/picture_file.h"

#include "replay/model/output/output_file.h"

#include <QFileInfo>
#include <QImageWriter>
#include <QPainter>
#include <QPdfWriter>
#include <QSvgGenerator>
#include <QWidget>

namespace stopline::viewer {

QString writePicture(const QString& path, const QWidget& widget,
                     const std::function<void(QPainter&)>& paint) {
    const QByteArray format = QFileInfo(path).suffix().toLower().toUtf8();
    if (format != "svg" && format != "pdf" && !QImageWriter::supportedImageFormats().contains(format)) {
        return QObject::tr("%1 has no known picture format. End the name with .svg, .png or .pdf.").arg(path);
    }
    const auto paintOn = [&paint](QPaintDevice& device) {
        QPainter painter;
        if (!painter.begin(&device)) {
            return false;
        }
        paint(painter);
        return painter.end();
    };
    const Status written = replay::writeOutput(path, replay::kPictureOutput, [&](QIODevice& file) {
        if (format == "svg") {
            QSvgGenerator svg;
            svg.setOutputDevice(&file);
            svg.setResolution(widget.logicalDpiY());
            svg.setSize(widget.size());
            svg.setViewBox(widget.rect());
            svg.setTitle(widget.accessibleName());
            return paintOn(svg);
        }
        if (format == "pdf") {
            QPdfWriter pdf(&file);
            pdf.setResolution(widget.logicalDpiY());
            pdf.setPageSize(QPageSize(QSizeF(widget.size()) / widget.logicalDpiY(), QPageSize::Inch, {},
                                      QPageSize::ExactMatch));
            pdf.setPageMargins({});
            return paintOn(pdf);
        }
        QImage image(widget.size() * widget.devicePixelRatioF(), QImage::Format_RGB32);
        image.setDevicePixelRatio(widget.devicePixelRatioF());
        return paintOn(image) && image.save(&file, format.constData());
    });
    return written ? QString() : QObject::tr("Cannot write %1: %2").arg(path, written.error().text);
}

} // namespace stopline::viewer
