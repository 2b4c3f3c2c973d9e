#pragma once

#include "replay/model/summaries/iterations.h"
#include "viewer/model/diagram_model.h"
#include "viewer/model/ruler.h"

namespace stopline::viewer {

/// The line of the ruler that numbers the iterations of a loop.
struct IterationRuler {
    struct Span {
        double left = 0;
        double right = 0;
    };
    RankId rank;
    std::vector<RulerTick> ticks; ///< The numbered iterations begin at these ticks.
    Span loop;
    std::vector<Span> differing;
    bool showsTimeSteps = false;
};

[[nodiscard]] IterationRuler iterationRuler(const DiagramModel& model, const replay::Iterations& iterations,
                                            const AxisView& view, Axis axis, double digitWidth);
/// Returns the last iteration that begins at or before a unit, or 0 before the loop.
[[nodiscard]] std::uint32_t iterationAt(const DiagramModel& model, const replay::Iterations& iterations,
                                        std::int64_t unit, Axis axis);

} // namespace stopline::viewer
