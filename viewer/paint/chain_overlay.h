#pragma once

#include "viewer/geometry/geometry.h"
#include "viewer/model/diagram_model.h"
#include "viewer/paint/palette.h"

class QPainter;

namespace stopline::viewer {

/// A chain of numbered badges over the plot. Arrows lead from each link to the one before it. The diagram
/// widget or a StillPicture owns it. linkAt() and paint() use the positions from the last place().
class ChainOverlay {
  public:
    void setLinks(std::vector<ChainLink> links);
    void setCurrent(std::optional<int> index) { m_current = index; }
    /// Returns null if there is no such link.
    [[nodiscard]] const ChainLink* link(std::optional<int> index) const;

    /// Positions the badges for a view. Badges that would overlap move sideways.
    void place(const DiagramModel& model, const Geometry& geometry);
    [[nodiscard]] std::optional<int> linkAt(QPointF plotPoint) const;
    void paint(QPainter& painter, const Palette& palette) const;

  private:
    struct Badge {
        int index = 0;
        QPointF centre;
    };
    void paintArrows(QPainter& painter, const Palette& palette) const;
    void paintLabels(QPainter& painter, const Palette& palette) const;

    std::vector<ChainLink> m_links;
    std::optional<int> m_current;
    std::vector<Badge> m_badges;
    QRectF m_plot;
};

} // namespace stopline::viewer
