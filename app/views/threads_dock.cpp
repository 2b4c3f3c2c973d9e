#include "app/views/threads_dock.h"

#include "replay/debugger/session/inspect/rank_queries.h"

#include <QHeaderView>
#include <QTreeView>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

ThreadsDock::ThreadsDock(Access session, Look* look, QWidget* parent)
    : FollowingDock(tr("Threads"), u"threads"_s, session, look, parent), m_session(session),
      m_view(new NoteView(this)) {
    setWidget(m_view);
    m_rows.setHorizontalHeaderLabels({tr("Thread"), tr("Place")});
    m_view->setModel(&m_rows);
    m_view->setTextElideMode(Qt::ElideMiddle); // keeps the line number
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    m_view->header()->setSectionResizeMode(0, QHeaderView::ResizeToContents);
    m_view->setNote(tr("The threads of the shown rank appear here when it has stopped."));
    const auto choose = [this](const QModelIndex& index) {
        m_selections.start(m_session.threads().selectThread(m_session.ranks().shownRank(),
                                                            index.siblingAtColumn(0).data().toInt()),
                           [](const Status&) {});
    };
    connect(m_view, &QTreeView::clicked, this, choose);
    connect(m_view, &QTreeView::activated, this, choose);
    connect(m_session.events(), &SessionEvents::focusChanged, this, &ThreadsDock::invalidate);
}

void ThreadsDock::reload() {
    requestLast(m_session.threads().collectStacks({look().rank()}, Threads::All),
                [this](const Result<QVector<ThreadStack>>& stacks) {
                    m_rows.setRowCount(0);
                    for (const ThreadStack& stack : stacks.value()) {
                        if (stack.thread != 0) {
                            m_rows.appendRow({new QStandardItem(QString::number(stack.thread)),
                                              new QStandardItem(threadPlaceText(stack))});
                        }
                        if (stack.thread == m_session.ranks().rank(stack.rank).thread) {
                            m_view->setCurrentIndex(m_rows.index(m_rows.rowCount() - 1, 0));
                        }
                    }
                });
}

} // namespace stopline::app
