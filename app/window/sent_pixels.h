// Tracks the pixels that an X server holds in one pixmap, as far as this process has sent them.
#pragma once

#include <QImage>
#include <QRegion>

#include <vector>

namespace stopline::app {

class SentPixels {
  public:
    /// It stands for any layout of four bytes.
    static constexpr QImage::Format kFormat = QImage::Format_ARGB32;
    static constexpr qsizetype kPixelBytes = 4;

    explicit SentPixels(QSize size) : m_bounds(QPoint(), size) {}

    /// Notes that `image` goes to `place`. Returns the parts that the server lacks, in the image's
    /// coordinates.
    [[nodiscard]] std::vector<QRect> update(const QImage& image, QPoint place);

    /// Call it when something else has drawn in the area.
    void forget(const QRect& area) { m_known -= area; }

  private:
    /// Returns whether that changed a pixel.
    bool storeTile(const QImage& image, const QRect& tile, QPoint place);

    QRect m_bounds;
    QRegion m_known;
    std::vector<uchar> m_bytes; ///< It is empty until the first image, which never comes with shared memory.
};

} // namespace stopline::app
