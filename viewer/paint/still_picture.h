#pragma once

#include "viewer/geometry/geometry_builder.h"
#include "viewer/paint/chain_overlay.h"
#include "viewer/paint/frame_painter.h"

namespace stopline::viewer {

/// One view of the diagram with its frame, painted without a widget. The model must be prepared for the axis.
/// The model must also outlive the picture. Call build() before paint().
class StillPicture {
  public:
    /// With `stops`, the ruler has a line for the numbers of the stops.
    StillPicture(const DiagramModel& model, const QSize& size, const QFont& font, bool stops);

    /// Returns the area in which the rows are drawn. The geometry is relative to its top left.
    [[nodiscard]] QRect plot() const { return m_frame.plot; }
    /// Chooses the scene's layout itself. The scene's rows must last until paint().
    void build(Scene scene, std::vector<ChainLink> chain);
    [[nodiscard]] const Geometry& geometry() const { return m_geometry; }
    /// `scale` is the number of device pixels per pixel.
    [[nodiscard]] QImage paint(const Palette& palette, double scale) const;

  private:
    const DiagramModel& m_model;
    QSize m_size;
    QFont m_font;
    FrameLayout m_frame;
    FrameContent m_content;
    Geometry m_geometry;
    ChainOverlay m_chain;
};

} // namespace stopline::viewer
