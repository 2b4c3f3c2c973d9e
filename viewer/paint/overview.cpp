#include "viewer/paint/overview.h"

#include "viewer/geometry/share_rows.h"
#include "viewer/paint/share_raster.h"

#include <QPainter>

#include <algorithm>

namespace stopline::viewer {

AxisView wholeView(const DiagramModel& model, Axis axis, int width) {
    const std::int64_t extent = std::max<std::int64_t>(model.extent(axis), 1);
    const std::int64_t margin =
        std::max<std::int64_t>(extent / 14, axis != Axis::Time ? 2 * kUnitsPerEvent : 8);
    return {-margin / 6, extent + margin, std::max(1, width)};
}

namespace {

bool isFinalize(const replay::Timeline& timeline, replay::CallRef ref) {
    const trace::EventDetails& begin = timeline.details(ref.rank, timeline.call(ref).beginDetails);
    return trace::functionClass(begin.function) == trace::CallClass::Finalize;
}

} // namespace

AxisView workView(const DiagramModel& model, Axis axis, int width) {
    const AxisView whole = wholeView(model, axis, width);
    if (axis != Axis::Time) {
        return whole;
    }
    std::int64_t begin = 0;
    std::int64_t end = 0;
    for (int rank = 0; rank < model.ranks(); ++rank) {
        const auto calls = model.calls(rank);
        if (calls.empty() || calls.front().open()) {
            return whole;
        }
        begin = std::max(begin, calls.front().timeEnd);
        const replay::CallRef last{RankId{rank}, replay::CallIndex{static_cast<std::uint32_t>(calls.size() - 1)}};
        end = std::max(end, isFinalize(*model.timeline(), last) ? calls.back().timeBegin : model.extent(axis));
    }
    const std::int64_t extent = model.extent(axis);
    if (begin >= end) {
        return whole;
    }
    // Only where they would take a good part of the view.
    begin = begin > extent / 10 ? begin : 0;
    end = extent - end > (extent - begin) / 5 ? end : extent;
    if (begin == 0 && end == extent) {
        return whole;
    }
    const std::int64_t margin = std::max<std::int64_t>((end - begin) / 14, 8);
    return {begin == 0 ? whole.begin : begin - margin / 2, end + margin, whole.width};
}

Lens lensOf(const AxisView& view, const AxisView& whole) {
    constexpr double kLeast = 6;
    Lens lens{std::clamp(whole.toPixel(view.begin), 0.0, double(whole.width)),
              std::clamp(whole.toPixel(view.end), 0.0, double(whole.width))};
    if (lens.right - lens.left < kLeast) {
        const double middle = std::clamp((lens.left + lens.right) / 2, kLeast / 2,
                                         std::max(kLeast / 2, whole.width - kLeast / 2));
        lens = {middle - kLeast / 2, middle + kLeast / 2};
    }
    return lens;
}

AxisView viewAtLens(const AxisView& view, const AxisView& whole, double pixel) {
    const std::int64_t middle = whole.unitAt(pixel);
    const std::int64_t begin = middle - view.span() / 2;
    return {begin, begin + view.span(), view.width};
}

QImage overviewImage(const DiagramModel& model, Axis axis, const Palette& palette, int width, int height) {
    QImage image(std::max(1, width), std::max(1, height), QImage::Format_ARGB32_Premultiplied);
    image.fill(palette.frame.rgb());
    const int ranks = model.ranks();
    if (ranks == 0 || height < 3) {
        return image;
    }
    const AxisView whole = wholeView(model, axis, width);
    const QRect run(QPoint(int(whole.toPixel(0)), 1), QPoint(int(whole.toPixel(model.extent(axis))), height - 2));
    QPainter painter(&image);
    ShareRaster(palette).paint(painter, meanShares(model, whole, axis), run);
    painter.end();
    return image;
}

} // namespace stopline::viewer
