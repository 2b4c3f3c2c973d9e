#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// The selected point, its frontiers and the stopline.
class StoplineApi : public Interface {
  public:
    /// Also computes both frontiers.
    virtual void setPoint(std::optional<Point> point) = 0;
    [[nodiscard]] virtual std::optional<Point> point() const = 0;
    [[nodiscard]] virtual std::optional<Line> frontier(Frontier which) const = 0;
    virtual void setStopline(Frontier which) = 0;
    virtual void setStopline(const Line& line) = 0;
    [[nodiscard]] virtual std::optional<Line> stopline() const = 0;
    /// Returns true if the point or its frontiers are missing until earlier events are loaded.
    [[nodiscard]] virtual bool lacksEvents() const { return false; }
};

} // namespace stopline::replay
