#include "viewer/geometry/share_rows.h"

namespace stopline::viewer {

namespace {

// Budgets for all rows together.
constexpr std::size_t kDraftColumns = 70'000;
constexpr std::size_t kFullColumns = 1'000'000;
constexpr double kDraftEvents = 70'000;

int columnStep(const AxisView& view, std::size_t rows, std::size_t budget) {
    return int(rows * std::size_t(view.width) / budget) + 1;
}

SampleDetail draftDetail(const StateIndex& index, const AxisView& view, std::size_t rows, int step) {
    const double columns = double(rows) * view.width / step;
    SampleDetail detail;
    detail.splitWider = std::max(detail.splitWider, 3 * columns / kDraftColumns);
    detail.decodeWider = std::max(detail.decodeWider, columns * double(index.blockEvents()) / kDraftEvents);
    return detail;
}

} // namespace

void draftShares(const DiagramModel& model, Geometry& geometry) {
    const std::size_t rows = geometry.shares.size();
    const int step = columnStep(geometry.view, rows, kDraftColumns);
    ShareSampler sampler(geometry.view, step);
    for (ShareRow& row : geometry.shares) {
        if (row.columns.empty()) {
            const StateIndex& index = model.states(row.row, geometry.axis);
            row.draft = !index.sample(sampler, draftDetail(index, geometry.view, rows, step)) || step > 1;
            row.step = step;
            sampler.take(1, row.columns);
        }
    }
}

bool refineShares(const DiagramModel& model, Geometry& geometry, replay::Deadline deadline) {
    const int step = columnStep(geometry.view, geometry.shares.size(), kFullColumns);
    ShareSampler sampler(geometry.view, step);
    for (ShareRow& row : geometry.shares) {
        if (row.draft) {
            model.states(row.row, geometry.axis).sample(sampler, {});
            sampler.take(1, row.columns);
            row.step = step;
            row.draft = false;
            if (deadline.passed()) {
                return false;
            }
        }
    }
    return true;
}

ShareRow meanShares(const DiagramModel& model, const AxisView& view, Axis axis) {
    const auto rows = std::size_t(model.ranks());
    ShareRow mean;
    mean.step = columnStep(view, rows, 2 * kDraftColumns);
    ShareSampler sampler(view, mean.step);
    int shown = 0;
    for (int rank = 0; rank < model.ranks(); ++rank) {
        if (!model.filter().hasRank(RankId{rank})) {
            continue;
        }
        ++shown;
        const StateIndex& index = model.states(rank, axis);
        index.sample(sampler, draftDetail(index, view, rows, mean.step));
        if (!model.unfinishedCalls(rank).empty()) {
            if (const TrackCall last = model.calls(rank).back(); last.open() && !last.filtered) {
                sampler.enter(std::array{StatePoint{last.begin(axis), last.style}});
                sampler.enter(model.nowEdge(rank, axis), {});
            }
        }
    }
    sampler.take(std::max(1, shown), mean.columns);
    return mean;
}

} // namespace stopline::viewer
