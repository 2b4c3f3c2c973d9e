#include "viewer/model/recent_view.h"

#include <algorithm>

namespace stopline::viewer {

namespace {

bool hasFinalized(const replay::Timeline& timeline, RankId rank, const RowState& row) {
    if (timeline.callCount(rank) == 0) {
        return false;
    }
    const replay::Call last = timeline.call({rank, replay::CallIndex{timeline.callCount(rank) - 1}});
    return trace::functionClass(timeline.details(rank, last.beginDetails).function) ==
               trace::CallClass::Finalize &&
           row.place.event >= last.end && last.end.value() != 0;
}

} // namespace

std::optional<AxisView> lastStepsView(const DiagramModel& model, std::span<const RowState> rows,
                                      const replay::Iterations& iterations, Axis axis, int width) {
    constexpr std::uint32_t kFewSteps = 3;
    constexpr std::uint32_t kPixelsPerCall = 12;
    constexpr int kMarginsInView = 30;
    const std::uint32_t last = iterations.count();
    const int rank = iterations.rank().value();
    if (last <= kFewSteps || rank >= model.ranks() || std::ssize(rows) < model.ranks()) {
        return std::nullopt;
    }
    for (int row = 0; row < model.ranks(); ++row) {
        if (!hasFinalized(*model.timeline(), RankId{row}, rows[std::size_t(row)])) {
            return std::nullopt;
        }
    }
    // The last iteration can have further calls, such as those for the results.
    const auto [first, end] = iterations.calls(last - 1);
    const std::uint32_t calls = std::max(1U, end - first);
    const std::uint32_t wanted = std::max(kFewSteps, std::uint32_t(kRecentEvents / 2) / calls);
    const std::uint32_t steps = std::clamp(std::uint32_t(width) / kPixelsPerCall / calls, 1U, wanted);
    if (steps + 1 >= last) {
        return std::nullopt;
    }
    const std::int64_t from = model.position(rank, iterations.bounds(last - steps).first, axis);
    const std::int64_t to = model.position(rank, iterations.bounds(last).first, axis);
    const std::int64_t margin = std::max<std::int64_t>((to - from) / kMarginsInView, 100);
    // It begins one step later, so that it has room for a last one of the usual length.
    const std::int64_t step = (to - from) / steps;
    return AxisView{from + step - margin, to + step + margin, std::max(1, width)};
}

std::optional<AxisView> recentView(const DiagramModel& model, std::span<const RowState> rows,
                                   std::optional<RankId> focus, Axis axis, int width) {
    struct Stretch {
        int rank;
        std::int64_t begin;
        std::int64_t end;
    };
    std::vector<Stretch> stretches;
    for (int rank = 0; rank < model.ranks(); ++rank) {
        if (model.calls(rank).size() <= kRecentEvents * 3 / 4 || !model.filter().hasRank(RankId{rank})) {
            continue;
        }
        const std::uint64_t last = model.timeline()->lastEvent(RankId{rank}).value();
        const RowState* row = std::size_t(rank) < rows.size() ? &rows[std::size_t(rank)] : nullptr;
        const std::uint64_t place =
            row != nullptr && !row->running ? std::min(row->place.event.value(), last) : last;
        // A rank in the past also shows a few of its next calls. MPI_Init ends with event 2.
        const std::uint64_t end = std::min(last, std::max(place + kRecentEvents / 4, kRecentEvents + 2));
        stretches.push_back(
            {rank, model.position(rank, EventIndex{std::min(place, end - kRecentEvents)}, axis),
             end == last ? model.nowEdge(rank, axis) : model.position(rank, EventIndex{end}, axis)});
    }
    if (stretches.empty()) {
        return std::nullopt;
    }
    std::ranges::sort(stretches, {}, &Stretch::begin);
    Stretch shown = stretches[stretches.size() / 2];
    const auto isNear = [](const Stretch& base, std::int64_t unit) {
        return unit >= base.begin && unit <= base.end + 2 * (base.end - base.begin);
    };
    const auto focused = std::ranges::find(stretches, focus.value_or(RankId{-1}).value(), &Stretch::rank);
    if (focused != stretches.end() && !isNear(shown, focused->end)) {
        shown = *focused;
    }
    std::int64_t end = shown.end;
    for (const Stretch& other : stretches) {
        end = isNear(shown, other.end) ? std::max(end, other.end) : end;
    }
    const std::int64_t margin = std::max<std::int64_t>((end - shown.begin) / 30, 100);
    return AxisView{shown.begin - margin / 2, end + margin, std::max(1, width)};
}

AxisView withPlaceOf(RankId rank, AxisView view, const DiagramModel& model, std::span<const RowState> rows,
                     Axis axis) {
    constexpr int kMarginsInView = 30;
    const auto row = std::size_t(rank.value());
    if (row >= rows.size() || rank.value() >= model.ranks() || rows[row].running) {
        return view;
    }
    const EventIndex event = std::min(rows[row].place.event, model.timeline()->lastEvent(rank));
    const std::int64_t place = event.value() != 0 ? model.position(rank.value(), event, axis) : view.begin;
    if (place < view.begin) {
        view.begin = place - (view.end - place) / kMarginsInView;
    }
    return view;
}

AxisView withCut(const replay::Cut& cut, AxisView view, const DiagramModel& model, Axis axis) {
    constexpr int kMarginsInView = 30;
    const AxisView given = view;
    const std::int64_t reach = 2 * given.span();
    const std::int64_t margin = given.span() / kMarginsInView;
    for (int rank = 0; rank < model.ranks() && std::size_t(rank) < cut.size(); ++rank) {
        const std::int64_t place = model.position(rank, cut[std::size_t(rank)], axis);
        if (place < given.begin && place >= given.begin - reach) {
            view.begin = std::min(view.begin, place - margin);
        } else if (place > given.end && place <= given.end + reach) {
            view.end = std::max(view.end, place + margin);
        }
    }
    return view;
}

bool timeHidesCalls(const DiagramModel& model, const AxisView& view) {
    constexpr std::size_t kMostCallsOfRun = 1'000'000; // logical time is computed for all of them
    constexpr int kMostRanks = 64;
    constexpr int kClickablePixels = 6;
    if (model.callCount() > kMostCallsOfRun || model.ranks() > kMostRanks) {
        return false;
    }
    bool hides = false;
    for (int rank = 0; rank < model.ranks(); ++rank) {
        const std::size_t first = model.lowerCall(rank, view.begin, Axis::Time);
        const std::size_t end = model.lowerCall(rank, view.end, Axis::Time);
        if (end - first > std::size_t(view.width / kClickablePixels)) {
            return false;
        }
        for (const TrackCall& call : model.calls(rank).read(first, end)) {
            const double width =
                view.toPixel(model.end(rank, call, Axis::Time)) - view.toPixel(call.begin(Axis::Time));
            hides = hides || width < kClickablePixels;
        }
    }
    return hides;
}

} // namespace stopline::viewer
