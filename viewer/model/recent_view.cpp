#include "viewer/model/recent_view.h"

namespace stopline::viewer {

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

} // namespace stopline::viewer
