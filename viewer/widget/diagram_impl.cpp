// View state and what is stale.
#include "viewer/widget/diagram_impl.h"

#include "viewer/geometry/share_rows.h"
#include "viewer/model/call_text.h"
#include "viewer/geometry/geometry_builder.h"
#include "viewer/model/recent_view.h"

#include <QLoggingCategory>

#include <algorithm>

using namespace Qt::StringLiterals;

Q_LOGGING_CATEGORY(logFrame, "stopline.viewer.frame", QtWarningMsg)

namespace stopline::viewer {

using replay::CallRef;

DiagramWidget::Impl::Impl(DiagramWidget& widget) : q(widget) {
    painter.setBoxLabel([this](CallRef ref, int width) {
        if (known(ref) && layout.standsForMany(ref.rank.value())) { // the other ranks have other arguments
            const QString name = functionText(*model.timeline(), ref).remove(u"MPI_"_s);
            return QFontMetrics(q.font()).horizontalAdvance(name) <= width ? name : QString();
        }
        return known(ref) ? boxLabelText(*model.timeline(), ref, QFontMetrics(q.font()), width) : QString();
    });
    painter.setMessageLabel([this](std::uint32_t message) {
        const replay::Timeline* timeline = model.timeline();
        return timeline != nullptr && message < timeline->messages().size()
                   ? messageLabelText(timeline->messages()[message])
                   : QString();
    });
    constexpr int kTooltipDelay = 300; // milliseconds
    tooltipTimer.setSingleShot(true);
    tooltipTimer.setInterval(kTooltipDelay);
    QObject::connect(&tooltipTimer, &QTimer::timeout, &q, [this] { showTooltip(); });
}

bool DiagramWidget::Impl::known(CallRef ref) const {
    return ref.rank.value() >= 0 && ref.rank.value() < model.ranks() &&
           ref.call.value() < model.calls(ref.rank.value()).size();
}

void DiagramWidget::Impl::invalidate() {
    geometryStale = true;
    layerStale = true;
    q.update();
}

void DiagramWidget::Impl::themeChanged() {
    colours = Palette::of(q.palette());
    painter.setPalette(colours);
    painter.setFont(q.font());
    if (help != nullptr) {
        help->setPalette(colours);
    }
    overviewStale = true;
    invalidate();
}

void DiagramWidget::Impl::relayout() {
    const FrameLayout before = frame;
    frame = FrameLayout::of(q.size(), q.font(), model.ranks(), showsDetails && !stops.empty(), iterations != nullptr);
    if (frame == before && layout.rows == model.ranks()) {
        return;
    }
    layout.rows = model.ranks();
    layout.viewportHeight = frame.plot.height();
    fitRows();
    view = view.resized(frame.plot.width());
    if (fit) {
        applyFit();
    }
    overviewStale = true;
    invalidate();
}

void DiagramWidget::Impl::fitRows() {
    if (autoRows) {
        layout.rowHeight = layout.fittingRowHeight();
    }
    layout = layout.scrolledTo(layout.scroll);
}

void DiagramWidget::Impl::applyFit() {
    const int width = frame.plot.width();
    std::optional<AxisView> recent;
    if (fitTo == FitTo::Recent && iterations) {
        recent = lastStepsView(model, rows, *iterations, axis, width);
    }
    if (fitTo == FitTo::Recent && !recent) {
        recent = recentView(model, rows, focus, axis, width);
    }
    view = recent ? *recent : fitTo == FitTo::Whole ? wholeView(model, axis, width) : workView(model, axis, width);
    if (fitTo == FitTo::Recent && !recent && focus) {
        view = withPlaceOf(*focus, view, model, rows, axis);
    }
    if (fitsStopline && stopline) {
        view = withCut(stopline->cut, view, model, axis);
    }
}

void DiagramWidget::Impl::rememberView() {
    constexpr qint64 kOneGesture = 700; // milliseconds: steps of one gesture are one entry
    const bool sameGesture =
        lastViewChange.isValid() && lastViewChange.elapsed() < kOneGesture && !undoViews.empty();
    lastViewChange.start();
    if (sameGesture) {
        return;
    }
    constexpr std::size_t kMost = 100;
    undoViews.push_back({axis, view, layout, fit, autoRows, fitTo});
    if (undoViews.size() > kMost) {
        undoViews.erase(undoViews.begin());
    }
    redoViews.clear();
}

void DiagramWidget::Impl::askForEarlierEvents(bool wantsAll) const {
    if (loadEarlier && model.timeline() != nullptr && model.timeline()->isPartial()) {
        loadEarlier(wantsAll);
    }
}

void DiagramWidget::Impl::setView(const AxisView& wanted, bool remember) {
    const AxisView whole = wholeView(model, axis, frame.plot.width());
    const AxisView kept = wanted.keptNear(whole.begin, whole.end);
    if (kept == view) {
        return;
    }
    if (remember) {
        rememberView();
    }
    view = kept;
    fit = false;
    invalidate();
}

void DiagramWidget::Impl::setLayout(const RowLayout& wanted, bool remember) {
    if (wanted == layout) {
        return;
    }
    if (remember) {
        rememberView();
    }
    layout = wanted;
    invalidate();
}

void DiagramWidget::Impl::restoreView(std::vector<ViewState>& from, std::vector<ViewState>& to) {
    if (from.empty()) {
        return;
    }
    to.push_back({axis, view, layout, fit, autoRows, fitTo});
    const ViewState state = from.back();
    from.pop_back();
    convertRange(std::exchange(axis, state.axis));
    switchAxis(axis);
    fitTo = state.fitTo;
    fit = state.fit;
    autoRows = state.autoRows;
    view = state.view.resized(frame.plot.width());
    layout.rowHeight = autoRows ? layout.fittingRowHeight() : state.layout.rowHeight;
    layout = layout.scrolledTo(state.layout.scroll);
    if (fit) {
        applyFit();
    }
    lastViewChange.invalidate();
    overviewStale = true;
    invalidate();
}

bool DiagramWidget::Impl::prepare(replay::Deadline deadline) {
    constexpr qint64 kBetweenPictures = 150; // milliseconds
    const bool done = model.prepare(wantedAxis, deadline);
    if (const std::int64_t by = done ? anchor.takeShift(model, axis) : 0; by != 0 && !fit) {
        view = {view.begin + by, view.end + by, view.width};
    }
    if (done && wantedAxis != axis) {
        showAxis(wantedAxis);
    }
    if (done || !lastProgress.isValid() || lastProgress.elapsed() > kBetweenPictures) {
        lastProgress.start();
        if (wantedAxis != axis) { // the old picture stays
            layerStale = true;
            q.update();
            return false;
        }
        if (fit) {
            applyFit();
        }
        overviewStale = true;
        invalidate();
    }
    return done;
}

bool DiagramWidget::Impl::refine(replay::Deadline deadline) {
    if (geometryStale) {
        return true; // the next geometry starts this task again
    }
    if (!refineShares(model, geometry, deadline)) {
        return false;
    }
    layerStale = true;
    q.update();
    return true;
}

void DiagramWidget::Impl::setRange(std::optional<Range> wanted) {
    if (std::exchange(range, wanted) || wanted) {
        q.update();
        emit q.rangeChanged();
    }
}

void DiagramWidget::Impl::switchAxis(Axis wanted) {
    const bool changed = std::exchange(wantedAxis, wanted) != wanted;
    if (wanted != axis && model.hasCoordinates(wanted)) {
        showAxis(wanted);
    }
    if (changed) {
        preparing.runNow();
        emit q.axisChanged();
    }
}

/// On another axis, the range covers the same events of one of its ranks.
void DiagramWidget::Impl::convertRange(Axis old) {
    if (!range || old == axis || range->firstRow >= model.ranks()) {
        return;
    }
    Range next = *range;
    if (const int row = next.firstRow; !next.events) {
        next.events = {RankId{row}, {model.lowerEvent(row, next.begin, old), model.lowerEvent(row, next.end, old)}};
    }
    const auto [rank, events] = *next.events;
    next.begin = model.position(rank.value(), events.first, axis);
    next.end = model.position(rank.value(), events.end, axis);
    setRange(next);
}

void DiagramWidget::Impl::showAxis(Axis wanted) {
    rememberView();
    const Axis old = axis;
    const bool showsRange = !fit && range && range->begin >= view.begin && range->end <= view.end &&
                            view.span() <= 2 * std::max(range->end - range->begin, leastSpan());
    axis = wanted;
    convertRange(old);
    overviewStale = true;
    if (showsRange) {
        q.fitRange();
        invalidate();
        return;
    }
    if (fit || model.empty()) {
        applyFit();
        invalidate();
        return;
    }
    // A rank that has something in view says how much of the other axis that is; the selection keeps its
    // pixel, as far as the run's ends allow: most of a view beyond them would be empty.
    int rank = selected ? selected->rank.value() : 0;
    for (int r = 0; !selected && r < model.ranks(); ++r) {
        if (model.calls(r).size() > model.calls(rank).size()) {
            rank = r;
        }
    }
    const auto all = model.calls(rank);
    if (all.empty()) {
        applyFit();
        invalidate();
        return;
    }
    const std::size_t low = std::min(model.lowerCall(rank, view.begin, old), all.size() - 1);
    const std::size_t high = std::clamp(model.lowerCall(rank, view.end, old), low, all.size() - 1);
    const std::int64_t from = DiagramModel::begin(all[low], axis);
    const std::int64_t to = std::max(model.end(rank, all[high], axis), from + leastSpan());
    AxisView next{from, to, view.width};
    if (selected && known(*selected)) {
        const TrackCall& call = all[selected->call.value()];
        const double pixel = view.toPixel(DiagramModel::begin(call, old));
        const std::int64_t unit = DiagramModel::begin(call, axis);
        const std::int64_t wish = unit - std::llround(pixel * next.unitsPerPixel());
        const AxisView whole = wholeView(model, axis, frame.plot.width());
        const std::int64_t last = std::max(whole.begin, whole.end - next.span());
        const std::int64_t begin = std::clamp(wish, std::min(whole.begin, last), last);
        next = {begin, begin + next.span(), next.width};
    }
    view = next;
    invalidate();
}

void DiagramWidget::Impl::ensureGeometry() {
    relayout();
    if (!geometryStale) {
        return;
    }
    QElapsedTimer timer;
    timer.start();
    Scene scene;
    scene.axis = axis;
    scene.view = view;
    scene.layout = layout;
    scene.rows = rows;
    scene.stops = stops;
    scene.focus = focus;
    scene.point = point;
    scene.past = past ? &*past : nullptr;
    scene.future = future ? &*future : nullptr;
    scene.showsDetails = showsDetails;
    scene.stopline = stopline ? &*stopline : nullptr;
    scene.foldedStopline = foldedStoplinePlaces();
    scene.ghost = ghost ? &*ghost : nullptr;
    scene.selection = selected;
    if (selected && alternatives && !selectedAlternatives && model.races().of(*selected)) {
        selectedAlternatives = alternatives(*selected);
    }
    if (selectedAlternatives) {
        scene.alternatives = *selectedAlternatives;
    }
    geometry = GeometryBuilder(model, scene).build(std::move(geometry));
    if (std::ranges::any_of(geometry.shares, &ShareRow::draft) && !(preparing.running() && wantedAxis == axis)) {
        constexpr int kAtRest = 40; // milliseconds without another frame
        refining.start(kAtRest);
    }
    content.iterations.reset();
    if (iterations && iterations->rank().value() < model.ranks()) {
        content.iterations = iterationRuler(model, *iterations, view, axis, q.fontMetrics().horizontalAdvance(u'0'));
        content.iterations->showsTimeSteps = showsTimeSteps;
    }
    chain.place(model, geometry);
    content.axis = axis;
    content.ticks = rulerTicks(view, axis, q.fontMetrics());
    for (const RulerTick& tick : content.ticks) {
        geometry.grid.push_back(tick.pixel);
    }
    content.rows = rows;
    content.overflow = layout.maxScroll() > 0;
    geometryStale = false;
    layerStale = true;
    qCDebug(logFrame) << "geometry" << timer.nsecsElapsed() / 1000 << "us";
}

QString DiagramWidget::Impl::cornerText() const {
    if (model.empty()) {
        return {};
    }
    QStringList parts;
    if (preparing.running()) {
        parts << (wantedAxis != axis ? u"Computing logical time: %1% (Esc cancels)"_s : u"Summarising: %1%"_s)
                     .arg(int(100 * model.progress(wantedAxis)));
    }
    if (model.filter().active()) {
        parts << u"filtered"_s;
    }
    if (std::ranges::any_of(geometry.rows, [this](const RowMarks& row) { return layout.standsForMany(row.row); })) {
        parts << u"a folded row shows its first rank, without messages"_s;
    }
    if (!geometry.shares.empty()) {
        parts << (axis == Axis::Time ? u"bars show shares of time"_s : u"bars show shares of states"_s);
    }
    if (axis == Axis::Time || view.unitsPerPixel() >= kUnitsPerEvent) {
        parts << u"1 px = "_s + lengthText(std::max<std::int64_t>(1, std::llround(view.unitsPerPixel())), axis);
    } else {
        parts << u"%1 = %2 px"_s.arg(lengthText(kUnitsPerEvent, axis)).arg(kUnitsPerEvent / view.unitsPerPixel(), 0, 'f', 0);
    }
    if (geometry.messagesHidden) {
        parts << u"zoom in to see messages"_s;
    } else if (geometry.messagesShown < geometry.messagesInView) {
        parts << u"%1 of %2 messages"_s.arg(countText(geometry.messagesShown), countText(geometry.messagesInView));
    } else {
        const std::size_t matched = geometry.messages.size();
        const QString text = (matched == 1 ? u"%1 message"_s : u"%1 messages"_s).arg(countText(matched));
        parts << (geometry.pending.empty() ? text : u"%1, and %2 open"_s.arg(text, countText(geometry.pending.size())));
    }
    if (geometry.backwards > 0) {
        parts << u"%1 backward (clocks differ)"_s.arg(countText(geometry.backwards));
    }
    if (geometry.selection && geometry.selection->moreAlternatives > 0) {
        const std::size_t shown = geometry.selection->alternatives.size();
        parts << u"%1 of %2 messages that could have come instead"_s.arg(
            countText(shown), countText(shown + geometry.selection->moreAlternatives));
    }
    return parts.join(u"  |  "_s);
}

void DiagramWidget::Impl::selectionText() {
    // Assistive technology reads the description; setting it announces the change.
    if (!selected || !known(*selected)) {
        q.setAccessibleDescription(u"Nothing selected"_s);
        return;
    }
    QString text = accessibleCallText(*model.timeline(), *selected);
    if (const QString race = raceLine(*selected); !race.isEmpty()) {
        text += u"; "_s + race;
    }
    q.setAccessibleDescription(text);
}

QString DiagramWidget::Impl::raceLine(CallRef call) const {
    const auto sum = model.races().of(call);
    return sum ? raceText(sum->races, sum->alternatives) : QString();
}

} // namespace stopline::viewer
