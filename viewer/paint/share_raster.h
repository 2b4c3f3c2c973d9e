#pragma once

#include "viewer/geometry/geometry.h"
#include "viewer/paint/palette.h"

#include <QImage>

class QPainter;

namespace stopline::viewer {

/// Paints shares of states as stacked columns, with the time outside MPI on top. A pixel that several states
/// share has their mean colour. It lives for one painting, and reuses its image for all rows.
class ShareRaster {
  public:
    explicit ShareRaster(const Palette& palette);

    /// Paints the part of the row that `area` covers. Columns from `dimX` on are faded.
    void paint(QPainter& painter, const ShareRow& row, const QRect& area, std::optional<int> dimX = {});

  private:
    /// Red, green and blue, 16 bits apart, so that one multiplication weighs all three.
    using WideColour = std::uint64_t;
    using Colours = std::array<WideColour, kStates>;
    static void stack(const StateShares& shares, const Colours& colours, int height, QRgb* bottom,
                      qsizetype stride);

    Colours m_colours{};
    Colours m_dimmed{};
    std::vector<QRgb> m_columns; ///< There is one pixel per column.
    QImage m_image;
};

} // namespace stopline::viewer
