// The rows of a large job, in which ranks that behave alike are folded.
#include "replay/model/describe/words.h"
#include "viewer/widget/diagram_impl.h"

#include <QMenu>

using namespace Qt::StringLiterals;

namespace stopline::viewer {

void DiagramWidget::setFoldsRanks(bool folds) {
    m_impl->foldsRanks = folds;
    m_impl->sorting.runNow();
    m_impl->applyFolds();
}

std::shared_ptr<const RowOrder> DiagramWidget::foldedRows() const {
    return m_impl->foldsRanks ? m_impl->folding.order() : nullptr;
}

void DiagramWidget::toggleFold(RankId rank) {
    Impl& d = *m_impl;
    d.folding.toggle(rank.value());
    d.applyFolds();
}

bool DiagramWidget::Impl::sortRanks(replay::Deadline deadline) {
    if (!foldsRanks || model.timeline() == nullptr) {
        return true;
    }
    if (!folding.update(*model.timeline(), rows, deadline)) {
        return false;
    }
    applyFolds();
    return true;
}

void DiagramWidget::Impl::applyFolds() {
    if (selected) {
        folding.reveal(selected->rank.value());
    }
    const std::shared_ptr<const RowOrder> folded = q.foldedRows();
    const bool fitsTimeline = folded && folded->foldedJobSize() == model.ranks();
    if (model.filter().ranks.empty()) {
        setRowOrder(fitsTimeline ? folded : nullptr);
    }
    if (std::exchange(announcedFolds, folded) != folded) {
        emit q.foldsChanged();
    }
}

void DiagramWidget::Impl::setRowOrder(std::shared_ptr<const RowOrder> order) {
    if (order == layout.order) {
        return;
    }
    layout.order = std::move(order);
    stoplinePlaces.reset();
    hoveredCall.reset();
    // An interval of ranks is no interval of folded rows.
    if (range && layout.isFolded() && range->lastRow - range->firstRow + 1 < model.ranks()) {
        setRange(std::nullopt);
    }
    fitRows();
    invalidate();
}

void DiagramWidget::Impl::markRanks() {
    std::vector<int> ranks = chainRanks;
    ranks.append_range(spreadOrigins);
    folding.setMarked(std::move(ranks));
    applyFolds();
}

std::span<const FoldedPlaces> DiagramWidget::Impl::foldedStoplinePlaces() {
    if (!stopline || !layout.isFolded()) {
        return {};
    }
    if (!stoplinePlaces || stoplinePlaces->axis != axis || stoplinePlaces->extent != model.extent(axis)) {
        stoplinePlaces = {.axis = axis,
                          .extent = model.extent(axis),
                          .rows = foldedPlaces(model, *layout.order, *stopline, axis)};
    }
    return stoplinePlaces->rows;
}

const RankRow* DiagramWidget::Impl::labelAt(QPointF at) const {
    const int rank = frame.labels.contains(at.toPoint()) ? layout.at(int(inPlot(at).y())) : -1;
    return rank >= 0 && layout.isFolded() ? layout.order->rowOf(rank) : nullptr;
}

QString DiagramWidget::Impl::labelTip(QPointF at) const {
    const RankRow* row = labelAt(at);
    switch (row != nullptr ? row->role : RowRole::Plain) {
    case RowRole::Odd:
        return u"Rank %1 comes first, because it has failed or few ranks are like it."_s.arg(
            rankText(RankId{row->rank}));
    case RowRole::Partner:
        return u"Rank %1 is the other end of a recent message of a rank above."_s.arg(
            rankText(RankId{row->rank}));
    case RowRole::Folded:
        return likenessText(row->alike) +
               u"\nThe row shows rank %1. The times, arguments and other calls of the rest can differ.\n"
               u"Click to unfold them."_s.arg(rankText(RankId{row->rank}));
    case RowRole::Unfolded:
        return likenessText(row->alike) + u"\nClick to fold them."_s;
    case RowRole::Plain:
    case RowRole::Member:
        break;
    }
    return {};
}

void DiagramWidget::Impl::addFoldActions(QMenu& menu) {
    if (model.ranks() <= kMostUnfoldedRanks) {
        return;
    }
    QAction* action = menu.addAction(u"Fold ranks that behave alike"_s, &q, &DiagramWidget::setFoldsRanks);
    action->setCheckable(true);
    action->setChecked(foldsRanks);
}

} // namespace stopline::viewer
