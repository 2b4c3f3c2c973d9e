#include "app/window/sent_pixels.h"

#include <cstring>

namespace stopline::app {

std::vector<QRect> SentPixels::update(const QImage& image, QPoint place) {
    constexpr QSize kTile(8, 4); // 128 bytes, where the header of a request has 24
    const QRect area(place, image.size());
    if (!m_bounds.contains(area)) {
        forget(area);
        return {image.rect()};
    }
    m_bytes.resize(std::size_t(kPixelBytes * m_bounds.width() * m_bounds.height()));
    const QRegion unknown = (QRegion(area) - m_known).translated(-place);
    m_known += area;

    std::vector<QRect> parts;
    for (int y = 0; y < image.height(); y += kTile.height()) {
        bool previousIsSent = false;
        for (int x = 0; x < image.width(); x += kTile.width()) {
            const QRect tile = QRect(QPoint(x, y), kTile) & image.rect();
            const bool isSent = storeTile(image, tile, place) || unknown.intersects(tile);
            if (isSent && previousIsSent) {
                parts.back() |= tile;
            } else if (isSent) {
                parts.push_back(tile);
            }
            previousIsSent = isSent;
        }
    }
    return parts;
}

bool SentPixels::storeTile(const QImage& image, const QRect& tile, QPoint place) {
    const auto length = std::size_t(kPixelBytes * tile.width());
    bool changed = false;
    for (int y = tile.top(); y <= tile.bottom(); ++y) {
        const uchar* fresh = image.constScanLine(y) + kPixelBytes * tile.x();
        const qsizetype pixel = qsizetype{m_bounds.width()} * (place.y() + y) + place.x() + tile.x();
        uchar* kept = m_bytes.data() + kPixelBytes * pixel;
        if (std::memcmp(kept, fresh, length) != 0) {
            std::memcpy(kept, fresh, length);
            changed = true;
        }
    }
    return changed;
}

} // namespace stopline::app
