#pragma once

#include "viewer/geometry/geometry.h"
#include "viewer/model/diagram_model.h"
#include "viewer/paint/palette.h"

class QPainter;

namespace stopline::viewer {

/// Shows how a difference spreads. Each affected row is underlined from where it is reached, and an arrow
/// leads there from the call that brought the difference. The diagram widget owns it.
class SpreadOverlay {
  public:
    void setMarks(std::vector<SpreadMark> marks) { m_marks = std::move(marks); }
    void paint(QPainter& painter, const Palette& palette, const DiagramModel& model,
               const Geometry& geometry) const;

  private:
    std::vector<SpreadMark> m_marks;
};

} // namespace stopline::viewer
