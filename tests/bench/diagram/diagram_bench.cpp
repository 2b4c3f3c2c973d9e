// The cost of the diagram: summaries, frames while zooming, logical time, iterations and statistics.
// Usage: bench_diagram [events] [ranks] [row height]
#include "replay/model/summaries/iteration_search.h"
#include "replay/model/summaries/range_profile.h"
#include "tests/unit/viewer/support/synthetic.h"
#include "viewer/geometry/geometry.h"
#include "viewer/model/diagram_model.h"
#include "viewer/widget/diagram_widget.h"

#include <QApplication>
#include <QImage>
#include <QWheelEvent>

#include <cstdio>
#include <ctime>

using namespace stopline;
using namespace stopline::viewer;

namespace {

/// Processor time, which other load on the machine hardly changes.
double milliseconds(const std::function<void()>& work) {
    const std::clock_t start = std::clock();
    work();
    return 1e3 * double(std::clock() - start) / CLOCKS_PER_SEC;
}

void settle(const DiagramWidget& widget) {
    while (widget.busy()) {
        QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
    }
}

void measureAnalyses(const replay::Timeline& timeline) {
    DiagramModel model;
    model.setTimeline(&timeline);
    for (const Axis axis : {Axis::Time, Axis::Logical}) {
        const std::size_t before = model.bytes();
        const double time = milliseconds([&] { model.prepare(axis); });
        std::printf("%s axis: %.0f ms, %.1f MB\n", axis == Axis::Time ? "time" : "logical", time,
                    double(model.bytes() - before) / 1e6);
    }
    std::printf("iterations of one rank: %.0f ms\n",
                milliseconds([&] { replay::IterationSearch(timeline, RankId{0}, 0).advance({}); }));
    std::printf("matrix and call sites: %.0f ms\n",
                milliseconds([&] { replay::RangeProfile(timeline, {}, {}).advance({}); }));
}

/// Every rank has been paused in a receive that nobody serves.
void addHang(test::Story& story, DiagramWidget& widget) {
    const replay::Timeline& timeline = story.timeline();
    const TimeNs end = timeline.axisTime(RankId{0}, timeline.lastEvent(RankId{0})) + 10'000;
    std::vector<RowState> rows;
    StopPost stop{1, {}, {}};
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        story.recvOpen(rank, (rank + 1) % timeline.rankCount(), 9, end);
        RowState& row = rows.emplace_back();
        row.place = stop.places.emplace_back(replay::Place{timeline.lastEvent(RankId{rank}), true});
        row.mark = stop.marks.emplace_back(StopMark::Pause);
    }
    widget.timelineChanged();
    widget.setRowStates(rows);
    widget.setStops({stop});
}

/// Zooms from the whole run to a few calls and back, one wheel step a frame.
void measureZoom(DiagramWidget& widget, QImage& screen) {
    constexpr std::int64_t kClosest = 20'000; // nanoseconds
    std::vector<double> frames;
    std::vector<double> repaints;
    double slowestDetail = 0;
    const auto frame = [&](double factor) {
        frames.push_back(milliseconds([&] {
            widget.zoomBy(factor);
            widget.render(&screen);
        }));
        repaints.push_back(milliseconds([&] { widget.render(&screen); }));
    };
    while (widget.geometry().view.span() > kClosest) {
        frame(1.25);
    }
    for (std::size_t steps = frames.size(); steps > 0; --steps) {
        frame(0.8);
    }
    for (; widget.geometry().view.span() > kClosest; widget.zoomBy(4)) {
        slowestDetail = std::max(slowestDetail, milliseconds([&] { settle(widget); }));
    }
    if (frames.empty()) {
        return;
    }
    std::printf("frames in order, ms:");
    for (const double time : frames) {
        std::printf(" %.0f", time);
    }
    std::ranges::sort(frames);
    std::ranges::sort(repaints);
    const std::size_t middle = frames.size() / 2;
    std::printf("\nframe with %zu rows: median %.1f ms, 95th percentile %.1f ms, worst %.1f ms (target 16)\n",
                widget.geometry().rows.size(), frames[middle], frames[frames.size() * 95 / 100],
                frames.back());
    std::printf("median frame / repaint of an unchanged view: %.1f\n", frames[middle] / repaints[middle]);
    std::printf("full detail after zooming: at most %.0f ms\n", slowestDetail);
}

} // namespace

int main(int argc, char** argv) {
    qputenv("QT_QPA_PLATFORM", "offscreen");
    const QApplication application(argc, argv);
    const long events = argc > 1 ? QByteArray(argv[1]).toLong() : 10'000'000;
    const int ranks = std::max(1, argc > 2 ? QByteArray(argv[2]).toInt() : 1024);
    const int rowHeight = std::max(1, argc > 3 ? QByteArray(argv[3]).toInt() : kMaxRowHeight);
    test::Story story = test::haloStory(ranks, std::max(1, int(events / (ranks * 8L))));
    std::printf("%ld events, %d ranks, 1920 x 1120 pixels\n", events, ranks);
    measureAnalyses(story.timeline());

    DiagramWidget widget;
    widget.resize(1920, 1120);
    QImage screen(widget.size(), QImage::Format_RGB32);
    widget.render(&screen);
    std::printf("first picture: %.0f ms\n", milliseconds([&] {
                    widget.setTimeline(&story.timeline());
                    widget.render(&screen);
                }));
    while (widget.geometry().layout.rowHeight > rowHeight) {
        QWheelEvent lower(widget.plotRect().topLeft(), {}, {}, {0, -120}, Qt::NoButton, Qt::AltModifier,
                          Qt::NoScrollPhase, false);
        QCoreApplication::sendEvent(&widget, &lower);
    }
    settle(widget);
    widget.render(&screen);
    measureZoom(widget, screen);
    std::printf("update with nothing new: %.1f ms\n", milliseconds([&] { widget.timelineChanged(); }));

    std::puts("the same after a hang, zooming at its end:");
    addHang(story, widget);
    widget.fitWork();
    settle(widget);
    const QPointF end =
        widget.plotRect().topLeft() + QPointF(widget.geometry().pending.front().to.x() - 3, 1);
    QMouseEvent move(QEvent::MouseMove, end, end, Qt::NoButton, Qt::NoButton, Qt::NoModifier);
    QCoreApplication::sendEvent(&widget, &move);
    widget.render(&screen);
    measureZoom(widget, screen);
    return 0;
}
