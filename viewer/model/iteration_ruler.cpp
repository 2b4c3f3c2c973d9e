#include "viewer/model/iteration_ruler.h"

namespace stopline::viewer {

std::uint32_t iterationAt(const DiagramModel& model, const replay::Iterations& iterations, std::int64_t unit,
                          Axis axis) {
    const std::size_t next = model.lowerCall(iterations.rank().value(), unit + 1, axis);
    return next == 0 ? 0 : iterations.numberAt(std::uint32_t(next - 1));
}

IterationRuler iterationRuler(const DiagramModel& model, const replay::Iterations& iterations,
                              const AxisView& view, Axis axis, double digitWidth) {
    constexpr double kNarrowestMark = 3;
    const auto pixel = [&](EventIndex event) {
        return std::clamp(view.toPixel(model.position(iterations.rank().value(), event, axis)), -1.0,
                          view.width + 1.0);
    };
    const auto spanOf = [&](std::uint32_t number) {
        const auto [from, to] = iterations.bounds(number);
        return IterationRuler::Span{pixel(from), pixel(to)};
    };
    IterationRuler ruler{iterations.rank(), {}, {spanOf(1).left, spanOf(iterations.count()).right}, {}};
    const std::uint32_t first = std::max(1U, iterationAt(model, iterations, view.begin, axis));
    const std::uint32_t last = iterationAt(model, iterations, view.end, axis);
    if (last < first || ruler.loop.right < 0) {
        return ruler;
    }
    const double room = digitWidth * double(QString::number(iterations.label(last)).size() + 1);
    const auto step = std::uint64_t(
        niceStep(1.6 * room * (last - first + 1) / std::max(1.0, ruler.loop.right - ruler.loop.left)));
    // The ticks stand at round labels.
    const auto nextRound = [&](std::uint32_t number) {
        const std::int64_t rest = iterations.label(number) % std::int64_t(step);
        return number + step - std::uint64_t(rest < 0 ? rest + std::int64_t(step) : rest);
    };
    for (std::uint64_t number = first == 1 ? 1 : nextRound(first - 1); number <= last;
         number = nextRound(std::uint32_t(number))) {
        const double x = spanOf(std::uint32_t(number)).left;
        if (!ruler.ticks.empty() && x - ruler.ticks.back().pixel < room) {
            ruler.ticks.back().label.clear(); // it would stand over this iteration
        }
        ruler.ticks.push_back({view.unitAt(x), x, QString::number(iterations.label(std::uint32_t(number)))});
    }
    for (auto number = iterations.nextDiffering(first - 1); number && *number <= last;) {
        IterationRuler::Span span = spanOf(*number);
        span.right = std::max(span.right, span.left + kNarrowestMark);
        ruler.differing.push_back(span);
        const std::uint32_t next = iterationAt(model, iterations, view.unitAt(span.right), axis);
        number = iterations.nextDiffering(std::max(*number + 1, next) - 1);
    }
    return ruler;
}

} // namespace stopline::viewer
