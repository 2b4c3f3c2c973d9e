#include "viewer/paint/share_raster.h"

#include <QPainter>

namespace stopline::viewer {

namespace {

constexpr unsigned kPixelParts = 256;

std::uint64_t widened(const QColor& colour) {
    return std::uint64_t(colour.red()) << 32 | std::uint64_t(colour.green()) << 16 |
           std::uint64_t(colour.blue());
}

/// `sum` has weights that add up to kPixelParts.
QRgb meanColour(std::uint64_t sum) {
    return qRgb(int(sum >> 40), int(sum >> 24), int(sum >> 8));
}

} // namespace

ShareRaster::ShareRaster(const Palette& palette) {
    for (std::size_t state = 0; state < kStates; ++state) {
        m_colours[state] = widened(palette.style(CallStyle(state)));
        m_dimmed[state] = widened(palette.faded(palette.style(CallStyle(state)), kDimStrength));
    }
}

void ShareRaster::stack(const StateShares& shares, const Colours& colours, int height, QRgb* bottom,
                        qsizetype stride) {
    constexpr int kTallBar = 8;
    unsigned left = unsigned(height) * kPixelParts;
    unsigned filled = 0; // of the current pixel
    WideColour sum = 0;
    qsizetype offset = 0;
    const auto add = [&](unsigned parts, WideColour colour) {
        parts = std::min(parts, left);
        left -= parts;
        if (filled + parts >= kPixelParts) {
            bottom[offset] = meanColour(sum + (kPixelParts - filled) * colour);
            offset -= stride;
            const QRgb pure = meanColour(kPixelParts * colour);
            for (parts -= kPixelParts - filled; parts >= kPixelParts;
                 parts -= kPixelParts, offset -= stride) {
                bottom[offset] = pure;
            }
            filled = 0;
            sum = 0;
        }
        filled += parts;
        sum += parts * colour;
    };
    // In a tall bar, a state that occurs at all gets half a pixel.
    const unsigned least = height >= kTallBar ? kPixelParts / 2 : 0;
    for (std::size_t state = 1; state < kStates; ++state) {
        if (const unsigned share = shares[state]; share > 0) {
            add(std::max(least, (share + share / 255) * unsigned(height)), colours[state]);
        }
    }
    add(left, colours[std::size_t(CallStyle::Compute)]);
}

void ShareRaster::paint(QPainter& painter, const ShareRow& row, const QRect& area, std::optional<int> dimX) {
    const int columns = int(row.columns.size());
    const QSize size(columns * row.step, area.height());
    if (area.isEmpty() || columns == 0) {
        return;
    }
    if (m_image.size() != size) {
        m_image = QImage(size, QImage::Format_RGB32);
    }
    m_columns.resize(row.step == 1 ? 0 : row.columns.size() * std::size_t(size.height()));
    auto* pixels = reinterpret_cast<QRgb*>(m_image.bits());
    QRgb* bottom = (row.step == 1 ? pixels : m_columns.data()) + qsizetype(size.height() - 1) * columns;
    for (int x = 0; x < columns; ++x) {
        stack(row.columns[std::size_t(x)], dimX && x * row.step >= *dimX ? m_dimmed : m_colours,
              size.height(), bottom + x, columns);
    }
    for (const QRgb colour : m_columns) {
        pixels = std::fill_n(pixels, row.step, colour);
    }
    const QRect part = QRect(area.left(), 0, area.width(), area.height()) & m_image.rect();
    if (!part.isEmpty()) {
        // A drawing in SVG ignores the source rectangle, so the part is an image of its own.
        painter.drawImage(QPoint(part.left(), area.top()),
                          QImage(m_image.constBits() + part.left() * qsizetype(sizeof(QRgb)), part.width(),
                                 part.height(), m_image.bytesPerLine(), m_image.format()));
    }
}

} // namespace stopline::viewer
