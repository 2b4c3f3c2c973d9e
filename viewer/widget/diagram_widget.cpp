#include "viewer/widget/diagram_widget.h"

#include "replay/model/describe/words.h"
#include "viewer/model/call_text.h"
#include "viewer/model/recent_view.h"
#include "viewer/widget/diagram_impl.h"

#include <QEvent>
#include <QPaintEvent>
#include <QPainter>
#include <QResizeEvent>

#include <algorithm>

using namespace Qt::StringLiterals;

namespace stopline::viewer {

using replay::CallRef;

DiagramWidget::DiagramWidget(QWidget* parent) : QWidget(parent), m_impl(std::make_unique<Impl>(*this)) {
    setFocusPolicy(Qt::StrongFocus);
    setMouseTracking(true);
    setAttribute(Qt::WA_OpaquePaintEvent);
    setAccessibleName(tr("Space-time diagram"));
    m_impl->help = new HelpOverlay(this, [this] { return geometry(); });
    m_impl->makeActions();
    m_impl->themeChanged();
    m_impl->selectionText();
}

DiagramWidget::~DiagramWidget() = default;

void DiagramWidget::setTimeline(const replay::Timeline* timeline) {
    Impl& d = *m_impl;
    if (d.anchor.replace(d.model, d.axis, timeline) == ViewAnchor::Change::Moved && viewChosen()) {
        d.fit = true;
        d.fitTo = FitTo::Recent;
    }
    d.model.setTimeline(timeline);
    d.selectedAlternatives.reset();
    d.hoveredCall.reset();
    d.searching.cancel();
    d.iterations.reset();
    d.setRange(std::nullopt);
    d.preparing.runNow();
    d.drag = DragMode::None;
    if (timeline != nullptr) {
        const auto drop = [&d](auto& what) {
            if (what && !d.known(*what)) {
                what.reset();
            }
        };
        const bool had = d.selected.has_value();
        drop(d.selected);
        if (d.point && !d.known(d.point->call)) {
            d.point.reset();
        }
        if (had && !d.selected) {
            emit selectionChanged(std::nullopt);
        }
    }
    d.overviewStale = true;
    d.stoplinePlaces.reset();
    d.folding.forgetCalls();
    d.applyFolds();
    d.sorting.runNow();
    d.relayout();
    // A part of the run before that the new one does not have is nothing to look at.
    d.fit = d.fit || d.view.begin >= d.model.extent(d.axis);
    if (d.fit) {
        d.applyFit();
    }
    d.selectionText();
    d.invalidate();
}

const replay::Timeline* DiagramWidget::timeline() const {
    return m_impl->model.timeline();
}

void DiagramWidget::timelineChanged() {
    Impl& d = *m_impl;
    const std::int64_t before = d.model.extent(d.axis);
    const bool following = d.view.end >= before;
    d.model.update();
    d.preparing.runNow();
    d.selectedAlternatives.reset();
    d.applyFolds();
    d.sorting.runNow();
    d.relayout();
    const std::int64_t after = d.model.extent(d.axis);
    if (d.fit) {
        d.applyFit();
    } else if (following && after > d.view.end) {
        // The right edge was in sight: it stays there, at the same scale.
        const std::int64_t by = after - d.view.end + d.view.span() / 25;
        d.view = {d.view.begin + by, d.view.end + by, d.view.width};
    }
    d.overviewStale = true;
    d.selectionText();
    d.invalidate();
}

void DiagramWidget::setRowStates(const std::vector<RowState>& rows) {
    m_impl->rows = rows;
    m_impl->sorting.runNow();
    if (m_impl->fit && m_impl->fitTo == FitTo::Recent) {
        m_impl->applyFit();
    }
    m_impl->invalidate();
}

void DiagramWidget::setStops(const std::vector<StopPost>& stops) {
    m_impl->stops = stops;
    m_impl->invalidate();
}

void DiagramWidget::setFocusRank(std::optional<RankId> rank) {
    Impl& d = *m_impl;
    const bool other = rank != d.focus;
    d.focus = rank;
    d.invalidate();
    if (!other || !rank) {
        return; // the user may have scrolled away from it
    }
    d.folding.setShown(rank);
    d.sorting.runNow();
    d.relayout();
    if (d.fit) {
        d.applyFit();
    }
    const int row = rank->value();
    if (row < d.layout.rows && (d.layout.top(row) < 0 || d.layout.bottom(row) > d.layout.viewportHeight)) {
        const int middle = (d.layout.viewportHeight - d.layout.rowHeight) / 2;
        d.setLayout(d.layout.scrolledTo(d.layout.slotOf(row) * d.layout.rowHeight - middle), false);
    }
}

void DiagramWidget::setAxis(Axis axis) {
    m_impl->switchAxis(axis);
}
Axis DiagramWidget::axis() const {
    return m_impl->wantedAxis;
}

void DiagramWidget::setFilter(const replay::CallFilter& filter) {
    Impl& d = *m_impl;
    if (filter == d.model.filter()) {
        return;
    }
    d.model.setFilter(filter);
    d.setRowOrder(filter.ranks.empty() ? nullptr : std::make_shared<const RowOrder>(filter.ranks));
    d.applyFolds();
    d.frame = {}; // fits the rows again
    d.relayout();
    d.preparing.runNow();
    emit filterChanged();
}

const replay::CallFilter& DiagramWidget::filter() const {
    return m_impl->model.filter();
}

void DiagramWidget::setIterations(std::shared_ptr<const replay::Iterations> iterations, bool areTimeSteps) {
    m_impl->showsTimeSteps = areTimeSteps;
    const bool hadNone = std::exchange(m_impl->iterations, std::move(iterations)) == nullptr;
    if (!(hadNone && m_impl->iterations == nullptr) && m_impl->fit && m_impl->fitTo == FitTo::Recent) {
        m_impl->applyFit();
    }
    m_impl->invalidate();
}

void DiagramWidget::selectRange(Axis axis, std::int64_t from, std::int64_t to) {
    setAxis(axis);
    const std::int64_t scale = axis == Axis::Time ? 1 : kUnitsPerEvent;
    m_impl->setRange(Impl::Range{from * scale, to * scale, 0, m_impl->model.ranks() - 1});
}

void DiagramWidget::selectRange(RankId rank, EventIndex from, EventIndex to) {
    Impl& d = *m_impl;
    if (rank.value() >= 0 && rank.value() < d.model.ranks()) {
        d.setRange(Impl::Range{d.model.position(rank.value(), from, d.axis), d.model.position(rank.value(), to, d.axis), 0,
                               d.model.ranks() - 1, std::pair(rank, replay::RunRange::Events{from, to}), true});
    }
}

void DiagramWidget::clearRange() {
    m_impl->setRange(std::nullopt);
}

replay::RunRange DiagramWidget::range() const {
    const Impl& d = *m_impl;
    if (!d.range) {
        return {};
    }
    std::vector<replay::RunRange::Events> events(std::size_t(d.model.ranks()));
    for (int row = d.range->firstRow; row <= std::min(d.range->lastRow, d.model.ranks() - 1); ++row) {
        events[std::size_t(row)] = {d.model.lowerEvent(row, d.range->begin, d.axis), d.model.lowerEvent(row, d.range->end, d.axis)};
    }
    replay::RunRange selected(std::move(events));
    if (d.range->events) {
        selected.setEvents(d.range->events->first, d.range->events->second);
        if (d.range->isStep) {
            selected.markAsStepOf(d.range->events->first);
        }
    }
    if (d.axis == Axis::Time) {
        selected.clipTo(d.range->begin, d.range->end);
    }
    return selected;
}

QString DiagramWidget::rangeText() const {
    const Impl& d = *m_impl;
    if (!d.range) {
        return {};
    }
    const QString length = lengthText(d.range->end - d.range->begin, d.axis);
    const QString first = rankText(RankId{d.range->firstRow});
    return d.range->firstRow >= d.range->lastRow ? tr("%1 on rank %2").arg(length, first)
                                                 : tr("%1 on ranks %2-%3").arg(length, first, rankText(RankId{d.range->lastRow}));
}

void DiagramWidget::fitRange() {
    Impl& d = *m_impl;
    d.relayout();
    if (d.range) {
        const std::int64_t margin = std::max((d.range->end - d.range->begin) / 12, d.leastSpan() / 2);
        d.setView({d.range->begin - margin, d.range->end + margin, d.view.width}, true);
    }
}

void DiagramWidget::setPoint(std::optional<replay::Point> point) {
    m_impl->point = point;
    m_impl->invalidate();
}

void DiagramWidget::setPastFrontier(std::optional<replay::Line> line) {
    m_impl->past = std::move(line);
    m_impl->invalidate();
}

void DiagramWidget::setFutureFrontier(std::optional<replay::Line> line) {
    m_impl->future = std::move(line);
    m_impl->invalidate();
}

void DiagramWidget::setShowsDetails(bool shows) {
    m_impl->showsDetails = shows;
    m_impl->invalidate();
}

void DiagramWidget::setStopline(std::optional<replay::Line> line) {
    m_impl->stopline = std::move(line);
    m_impl->stoplinePlaces.reset();
    m_impl->fitsStopline = m_impl->fitsStopline && m_impl->stopline;
    m_impl->invalidate();
}

void DiagramWidget::setGhost(std::optional<replay::Cut> target) {
    m_impl->ghost = std::move(target);
    m_impl->invalidate();
}

void DiagramWidget::setRaces(std::vector<RaceMark> races) {
    Impl& d = *m_impl;
    d.model.setRaces(std::move(races));
    d.selectedAlternatives.reset();
    d.selectionText();
    d.invalidate();
}

void DiagramWidget::setAlternatives(std::function<std::vector<CallRef>(const CallRef&)> sends) {
    m_impl->alternatives = std::move(sends);
    m_impl->selectedAlternatives.reset();
    m_impl->invalidate();
}

void DiagramWidget::setSpread(std::vector<SpreadMark> marks) {
    constexpr std::size_t kMostOrigins = 4;
    m_impl->spreadOrigins.clear();
    for (const SpreadMark& mark : marks) {
        if (mark.sender.value() < 0 && m_impl->spreadOrigins.size() < kMostOrigins) {
            m_impl->spreadOrigins.push_back(mark.rank.value());
        }
    }
    m_impl->markRanks();
    m_impl->spread.setMarks(std::move(marks));
    update();
}

void DiagramWidget::setChain(std::vector<ChainLink> links) {
    m_impl->chainRanks.clear();
    for (const ChainLink& link : links) {
        m_impl->chainRanks.push_back(link.rank.value());
    }
    m_impl->markRanks();
    m_impl->chain.setLinks(std::move(links));
    m_impl->invalidate();
}

void DiagramWidget::setCurrentLink(std::optional<int> index) {
    Impl& d = *m_impl;
    d.chain.setCurrent(index);
    if (const ChainLink* link = d.chain.link(index); link != nullptr && d.model.timeline() != nullptr) {
        if (const auto call = d.model.timeline()->callAt(link->rank, std::max(link->event, EventIndex{1}))) {
            if (link->event.value() != 0 && !d.model.timeline()->isBegin(link->rank, link->event)) {
                revealEnd(*call);
            } else {
                reveal(*call);
            }
        }
    }
    update();
}

void DiagramWidget::select(std::optional<CallRef> call) {
    if (call && !m_impl->known(*call)) {
        call.reset();
    }
    if (call == m_impl->selected) {
        return;
    }
    m_impl->selected = call;
    m_impl->applyFolds();
    m_impl->selectedAlternatives.reset();
    m_impl->selectionText();
    m_impl->invalidate();
    emit selectionChanged(call);
}

std::optional<CallRef> DiagramWidget::selection() const {
    return m_impl->selected;
}

void DiagramWidget::reveal(CallRef ref) {
    Impl& d = *m_impl;
    d.relayout();
    if (!d.known(ref)) {
        return;
    }
    const int row = ref.rank.value();
    d.folding.reveal(row);
    d.applyFolds();
    const TrackCall& call = d.model.calls(row)[ref.call.value()];
    const std::int64_t begin = DiagramModel::begin(call, d.axis);
    const std::int64_t margin = d.view.span() / 12;
    const std::int64_t end = std::min(d.model.end(row, call, d.axis), begin + d.view.span() - 2 * margin);
    AxisView view = d.view;
    std::int64_t by = 0;
    if (begin - margin < view.begin && begin < view.begin + margin / 2) {
        by = begin - margin - view.begin;
    } else if (end > view.end) {
        by = end + margin - view.end;
    }
    if (by != 0) {
        d.setView({view.begin + by, view.end + by, view.width}, true);
    }
    if (d.layout.top(row) < 0) {
        d.setLayout(d.layout.scrolledTo(d.layout.slotOf(row) * d.layout.rowHeight), true);
    } else if (d.layout.bottom(row) > d.layout.viewportHeight) {
        d.setLayout(d.layout.scrolledTo((d.layout.slotOf(row) + 1) * d.layout.rowHeight - d.layout.viewportHeight), true);
    }
}

void DiagramWidget::revealEnd(CallRef ref) {
    reveal(ref);
    Impl& d = *m_impl;
    if (!d.known(ref)) {
        return;
    }
    const int row = ref.rank.value();
    const std::int64_t end = d.model.end(row, d.model.calls(row)[ref.call.value()], d.axis);
    if (end > d.view.end) {
        const std::int64_t by = end + d.view.span() / 2 - d.view.end;
        d.setView({d.view.begin + by, d.view.end + by, d.view.width}, true);
    }
}

void DiagramWidget::fitWork() {
    Impl& d = *m_impl;
    d.relayout();
    d.rememberView();
    d.fit = true;
    d.fitTo = FitTo::Work;
    d.applyFit();
    d.invalidate();
}

void DiagramWidget::fitRecent() {
    Impl& d = *m_impl;
    d.relayout();
    if (viewChosen()) {
        d.rememberView();
    }
    d.fit = true;
    d.fitTo = FitTo::Recent;
    d.applyFit();
    d.invalidate();
}

void DiagramWidget::fitStopline() {
    Impl& d = *m_impl;
    d.relayout();
    d.fitsStopline = true;
    if (d.fit) {
        d.applyFit();
        d.invalidate();
    }
}

QString DiagramWidget::caption() const {
    return m_impl->cornerText();
}

bool DiagramWidget::hidesCalls() const {
    m_impl->relayout();
    return m_impl->axis == Axis::Time && timeHidesCalls(m_impl->model, m_impl->view);
}

bool DiagramWidget::viewChosen() const {
    return !m_impl->fit || m_impl->fitTo == FitTo::Whole;
}

bool DiagramWidget::busy() const {
    m_impl->ensureGeometry();
    return m_impl->preparing.running() || m_impl->refining.running() || m_impl->searching.running() ||
           m_impl->sorting.running();
}

void DiagramWidget::setEarlierEventsLoader(std::function<void(bool)> load) {
    m_impl->loadEarlier = std::move(load);
}

void DiagramWidget::fitAll() {
    Impl& d = *m_impl;
    d.askForEarlierEvents(true);
    d.relayout();
    d.rememberView();
    d.fit = true;
    d.fitTo = FitTo::Whole;
    d.autoRows = true;
    d.layout.rowHeight = d.layout.fittingRowHeight();
    d.layout = d.layout.scrolledTo(0);
    d.applyFit();
    d.invalidate();
}

void DiagramWidget::fitLastStop() {
    Impl& d = *m_impl;
    d.relayout();
    const std::int64_t end = d.model.extent(d.axis);
    std::int64_t begin = end;
    for (int row = 0; row < d.model.ranks() && std::size_t(row) < d.rows.size(); ++row) {
        const EventIndex from = d.rows[std::size_t(row)].freshFrom;
        if (from > EventIndex{0}) {
            begin = std::min(begin, d.model.position(row, from, d.axis));
        }
    }
    const std::int64_t span = begin < end ? std::max((end - begin) * 5 / 4, d.leastSpan()) : d.view.span();
    const std::int64_t right = end + span / 20;
    d.setView({right - span, right, d.view.width}, true);
}

void DiagramWidget::zoomBy(double factor) {
    Impl& d = *m_impl;
    d.relayout();
    const bool inside = d.pointerInside && d.frame.plot.contains(d.pointer.toPoint());
    d.zoomAt(factor, inside ? d.pointer : QPointF(d.frame.plot.center()));
}

void DiagramWidget::setSiteText(std::function<QString(const CallRef&)> text) {
    m_impl->siteText = std::move(text);
}

const Geometry& DiagramWidget::geometry() const {
    m_impl->ensureGeometry();
    return m_impl->geometry;
}

QRect DiagramWidget::plotRect() const {
    m_impl->relayout();
    return m_impl->frame.plot;
}

QSize DiagramWidget::minimumSizeHint() const {
    const QFontMetrics metrics(font());
    return {metrics.averageCharWidth() * 40, metrics.height() * 6};
}

QSize DiagramWidget::sizeHint() const {
    const QFontMetrics metrics(font());
    return {metrics.averageCharWidth() * 140, metrics.height() * 22};
}

void DiagramWidget::paintEvent(QPaintEvent*) {
    m_impl->ensureLayer();
    QPainter painter(this);
    painter.drawPixmap(0, 0, m_impl->layer);
    m_impl->paintOverlay(painter);
}

void DiagramWidget::resizeEvent(QResizeEvent*) {
    m_impl->relayout();
    if (m_impl->help->isVisible()) {
        m_impl->help->place();
        m_impl->help->show();
        m_impl->help->raise();
    }
}

void DiagramWidget::changeEvent(QEvent* event) {
    switch (event->type()) {
    case QEvent::PaletteChange:
    case QEvent::FontChange:
    case QEvent::StyleChange:
        m_impl->themeChanged();
        m_impl->relayout();
        break;
    default:
        break;
    }
    QWidget::changeEvent(event);
}

} // namespace stopline::viewer
