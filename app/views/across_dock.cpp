#include "app/views/across_dock.h"

#include "app/script/selected_frame.h"
#include "app/views/moment_notice.h"
#include "app/widgets/icons.h"
#include "replay/debugger/session/inspect/rank_queries.h"

#include <QHeaderView>
#include <QSplitter>
#include <QTreeView>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

AcrossDock::AcrossDock(Access session, Look* look, QWidget* parent)
    : FollowingDock(tr("Across ranks"), u"across"_s, session, look, parent), m_session(session) {
    m_entry->setPlaceholderText(tr("Expression"));
    m_rows.setHorizontalHeaderLabels({tr("Ranks"), tr("Value"), tr("Note")});
    m_view->setModel(&m_rows);
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    m_view->header()->setStretchLastSection(false);
    m_view->header()->setSectionResizeMode(1, QHeaderView::Stretch);
    auto* splitter = new QSplitter(Qt::Vertical, this);
    splitter->addWidget(m_view);
    splitter->addWidget(m_plot);
    splitter->setSizes({500, 500});
    setContent({m_entry, m_extremes}, splitter);
    new MomentNotice(session, look, this);
    followValues();
    connect(m_entry, &QLineEdit::returnPressed, this, [this] { setExpression(m_entry->text()); });
    connect(m_plot, &RankPlot::rankClicked, look, &Look::showRank);
    const auto choose = [this, look](const QModelIndex& index) {
        focusOnRanks(m_session, *look, m_groups.value(index.row()).ranks);
    };
    connect(m_view, &QTreeView::clicked, this, choose);
    connect(m_view, &QTreeView::activated, this, choose);
}

void AcrossDock::setExpression(const QString& expression) {
    m_expression = expression.trimmed();
    m_entry->setText(m_expression);
    invalidate();
}

void AcrossDock::reload() {
    const bool assigns = selectedLanguage(m_session).assigns(m_expression);
    m_view->setNote(
        assigns ? tr("This expression would change the program at every stop. Assign in the gdb console.")
                : tr("Type an expression to compare its value on all stopped ranks."));
    requestLast(
        evaluateAcross(m_session.inspector(),
                       assigns || m_expression.isEmpty() ? QVector<RankId>() : everyRank(m_session.ranks()),
                       selectedFunction(m_session), m_expression),
        [this](const Result<QVector<AnswerGroup>>& groups) { showGroups(groups.value()); });
}

void AcrossDock::showGroups(const QVector<AnswerGroup>& groups) {
    m_groups = groups;
    std::stable_partition(m_groups.begin(), m_groups.end(),
                          [](const AnswerGroup& group) { return !group.mark().isEmpty(); });
    m_rows.setRowCount(0);
    for (const AnswerGroup& group : std::as_const(m_groups)) {
        const QString note = (group.mark() + u' ' + group.doubt()).trimmed();
        const QList<QStandardItem*> row{
            new QStandardItem(ranksText(group.ranks)), new QStandardItem(group.text),
            new QStandardItem(note.isEmpty() ? QIcon() : icon(u"warning"_s), note)};
        for (QStandardItem* item : row) {
            item->setToolTip(u"<p>%1</p>"_s.arg(item->text().toHtmlEscaped()));
        }
        m_rows.appendRow(row);
    }
    m_view->resizeColumnToContents(0);
    m_view->setColumnWidth(0, std::min(m_view->columnWidth(0) + fontMetrics().height(), width() / 4));
    m_extremes->setText(fontMetrics().elidedText(extremesText(groups), Qt::ElideRight, width() * 3 / 4));
    m_plot->setValues(groups, m_session.ranks().rankCount());
}

} // namespace stopline::app
