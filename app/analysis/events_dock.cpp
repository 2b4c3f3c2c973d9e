#include "app/analysis/events_dock.h"

#include <QHeaderView>
#include <QScopedValueRollback>
#include <QScrollBar>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

EventsDock::EventsDock(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent)
    : RangeDock(tr("Events"), u"calls"_s, session, look, diagram, parent), m_session(session),
      m_table(new CallTable(m_session, this)), m_view(new NoteView(this)),
      m_oneRank(new QCheckBox(tr("Only the selected call's rank"), this)) {
    setContent(m_oneRank, m_view);
    m_view->setModel(m_table);
    m_view->setNote(tr("No MPI call lies in the range and passes the filter."));
    m_view->header()->setResizeContentsPrecision(40);
    connect(m_oneRank, &QCheckBox::toggled, this, &EventsDock::recompute);
    connect(m_view, &QTreeView::doubleClicked, this, [this, look](const QModelIndex& index) {
        if (const auto call = m_table->callAt(index)) {
            emit look->visitWanted(*call);
        }
    });
    connect(look, &Look::callChanged, this, &EventsDock::followSelection);
    connect(m_view->verticalScrollBar(), &QScrollBar::valueChanged, this, &EventsDock::turnPageAtEdge);
    connect(m_view->verticalScrollBar(), &QScrollBar::sliderReleased, this, &EventsDock::turnPageAtEdge);
    connect(m_view->selectionModel(), &QItemSelectionModel::selectionChanged, this,
            [this, look](const QItemSelection& rows) {
                if (!m_updating && !rows.isEmpty()) {
                    look->selectCall(m_table->callAt(rows.first().topLeft()), true);
                }
            });
}

RankId EventsDock::chosenRank() const {
    return look().call() ? look().call()->rank : look().rank();
}

void EventsDock::followSelection() {
    const QScopedValueRollback updating(m_updating, true);
    const QModelIndex row = m_table->indexOf(look().call());
    m_view->setCurrentIndex(row);
    if (look().call()) {
        m_anchor = look().call();
        m_anchorPlace = QAbstractItemView::PositionAtCenter;
        if (!row.isValid() || row.row() == 0 || row.row() + 1 == m_table->rowCount({})) {
            recompute();
        }
    }
}

void EventsDock::turnPageAtEdge() {
    const QScrollBar* bar = m_view->verticalScrollBar();
    const auto top = m_table->callAt(m_view->indexAt({0, 0}));
    if (m_updating || bar->isSliderDown() || !top || busy()) {
        return;
    }
    m_anchor = top;
    m_anchorPlace = QAbstractItemView::PositionAtTop;
    if ((bar->value() == bar->minimum() && m_backward && !m_backward->exhausted()) ||
        (bar->value() == bar->maximum() && !m_forward->exhausted())) {
        recompute();
    }
}

void EventsDock::begin() {
    const Timeline& timeline = m_session.recording().timeline();
    const RunRange range = diagram().range();
    CallFilter filter = diagram().filter();
    if (m_oneRank->isChecked()) {
        filter.ranks = {chosenRank()};
    }
    m_earlier.clear();
    m_later.clear();
    m_backward.reset();
    m_forward.emplace(timeline, range, filter, m_anchor, CallCursor::Direction::Forward);
    if (m_anchor) {
        m_backward.emplace(timeline, range, filter, m_anchor, CallCursor::Direction::Backward);
        const RunRange::Calls inside = range.calls(timeline, m_anchor->rank);
        if (m_anchor->call.value() >= inside.first && m_anchor->call.value() < inside.end &&
            filter.hasRank(m_anchor->rank) &&
            filter.passes(timeline, *m_anchor, timeline.call(*m_anchor).beginDetails)) {
            m_later.push_back(*m_anchor);
        }
    }
}

std::optional<double> EventsDock::advance(Deadline deadline) {
    constexpr std::size_t kHalfPage = 500;
    const auto fill = [deadline](CallCursor& cursor, std::vector<CallRef>& calls) {
        return calls.size() >= kHalfPage || cursor.advance(deadline, [&calls](CallRef call) {
            calls.push_back(call);
            return calls.size() < kHalfPage;
        });
    };
    if (m_backward && !fill(*m_backward, m_earlier)) {
        return m_backward->progress();
    }
    if (!fill(*m_forward, m_later)) {
        return m_forward->progress();
    }
    showPage();
    return std::nullopt;
}

void EventsDock::showPage() {
    const QScopedValueRollback updating(m_updating, true);
    std::vector<CallRef> page(m_earlier.rbegin(), m_earlier.rend());
    page.insert(page.end(), m_later.begin(), m_later.end());
    m_table->setCalls(std::move(page));
    m_view->setCurrentIndex(m_table->indexOf(look().call()));
    m_view->scrollTo(m_table->index(int(m_earlier.size()) - (m_later.empty() ? 1 : 0), 0), m_anchorPlace);
    for (int column = 0; column < CallTable::Source; ++column) {
        m_view->resizeColumnToContents(column);
        m_view->setColumnWidth(column, m_view->columnWidth(column) + fontMetrics().height());
    }
}

void EventsDock::clear() {
    m_anchor.reset();
    m_table->setCalls({});
}

} // namespace stopline::app
