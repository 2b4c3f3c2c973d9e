#include "app/views/growth_picture.h"

#include "app/widgets/theme.h"

#include <QPainter>

#include <algorithm>

namespace stopline::app {

QImage growthPicture(const explain::GrowthPlot& plot, const QWidget& owner) {
    using Drawing = explain::GrowthPlot::Drawing;
    constexpr int kMargins = 40;
    constexpr int kFontPixels = 11;
    const int width = std::clamp(owner.width() - kMargins, 280, 640);
    const auto colour = [&owner](Drawing::Ink ink) {
        const bool dark = isDark(owner.palette());
        switch (ink) {
        case Drawing::Ink::Size:
            return accent(Accent::Blue, dark);
        case Drawing::Ink::Start:
            return accent(Accent::Orange, dark);
        default:
            return owner.palette().color(QPalette::PlaceholderText);
        }
    };
    QImage image(QSize(width, Drawing::kHeight) * owner.devicePixelRatio(),
                 QImage::Format_ARGB32_Premultiplied);
    image.setDevicePixelRatio(owner.devicePixelRatio());
    image.fill(Qt::transparent);
    QPainter painter(&image);
    QFont font = owner.font();
    font.setPixelSize(kFontPixels);
    painter.setFont(font);
    painter.setRenderHint(QPainter::Antialiasing);
    const Drawing drawing = plot.drawing(width);
    for (const Drawing::Line& line : drawing.lines) {
        painter.setPen(QPen(colour(line.ink), line.ink == Drawing::Ink::Size ? 2 : 1));
        painter.drawPolyline(QPolygonF(line.points));
    }
    for (const Drawing::Label& label : drawing.labels) {
        painter.setPen(colour(label.ink));
        painter.drawText(QRectF(label.at, QSizeF(0, 0)),
                         int(Qt::AlignVCenter | (label.endsThere ? Qt::AlignRight : Qt::AlignLeft)) |
                             Qt::TextDontClip,
                         label.text);
    }
    painter.end();
    return image;
}

} // namespace stopline::app
