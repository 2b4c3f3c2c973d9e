#include "app/views/stacks_dock.h"

#include "app/views/moment_notice.h"
#include "app/widgets/short_places.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/model/symbols/function_label.h"

#include <QBoxLayout>
#include <QHeaderView>
#include <QTreeView>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

StacksDock::StacksDock(Access session, Look* look, QWidget* parent)
    : FollowingDock(tr("All stacks"), u"stacks"_s, session, look, parent), m_session(session),
      m_allThreads(tr("Include all threads")), m_view(new NoteView(this)) {
    setWidget(new QWidget(this));
    widget()->setFocusProxy(m_view);
    auto* layout = new QVBoxLayout(widget());
    layout->setContentsMargins({});
    layout->setSpacing(0);
    layout->addWidget(m_view);
    new MomentNotice(session, look, this);
    m_rows.setHorizontalHeaderLabels({tr("Function"), tr("Line"), tr("Count"), tr("Ranks")});
    m_view->setModel(&m_rows);
    m_view->setItemDelegateForColumn(1, new PlaceDelegate(this));
    m_view->setRootIsDecorated(true);
    m_view->setIndentation(fontMetrics().height());
    m_view->setEditTriggers(QAbstractItemView::NoEditTriggers);
    m_view->setNote(
        tr("The stacks of all stopped ranks appear here as one tree. Click a row to focus its ranks."));
    m_view->setContextMenuPolicy(Qt::ActionsContextMenu);
    m_allThreads.setCheckable(true);
    m_view->addAction(&m_allThreads);
    m_view->addAction(tr("Name these ranks as a group…"), this,
                      [this] { emit groupWanted(nodeAt(m_view->currentIndex()).ranks()); });
    connect(&m_allThreads, &QAction::toggled, this, &StacksDock::invalidate);
    connect(m_view, &QTreeView::clicked, this, &StacksDock::choose);
    connect(m_view, &QTreeView::activated, this, &StacksDock::choose);
}

void StacksDock::reload() {
    requestLast(m_session.threads().collectStacks(everyRank(m_session.ranks()),
                                                  m_allThreads.isChecked() ? Threads::All
                                                                           : Threads::SelectedForMerging),
                [this](const Result<QVector<ThreadStack>>& stacks) {
                    m_rows.setRowCount(0);
                    m_tree = mergeStacks(stacks.value());
                    addRows(m_rows.invisibleRootItem(), m_tree);
                    m_view->expandAll();
                    for (int column = 0; column < 3; ++column) {
                        m_view->resizeColumnToContents(column);
                        m_view->setColumnWidth(
                            column,
                            std::min(m_view->columnWidth(column) + fontMetrics().height(), width() * 2 / 5));
                    }
                });
}

void StacksDock::addRows(QStandardItem* parent, const StackNode& node) {
    for (const StackNode& child : node.children) {
        QList<QStandardItem*> row;
        for (const QString& text : {child.location.function, lineText(child.location),
                                    QString::number(child.ranks().size()), child.membersText()}) {
            row << new QStandardItem(text);
            row.last()->setToolTip(u"<p>%1</p>"_s.arg(text.toHtmlEscaped()));
        }
        row.first()->setText(replay::functionLabel(child.location.function));
        QFont face;
        face.setItalic(child.library);
        row.first()->setFont(face);
        addRows(row.first(), child);
        parent->appendRow(row);
    }
}

const StackNode& StacksDock::nodeAt(const QModelIndex& index) const {
    return index.isValid() ? nodeAt(index.parent()).children.at(std::size_t(index.row())) : m_tree;
}

void StacksDock::choose(const QModelIndex& index) {
    const StackNode& node = nodeAt(index);
    focusOnRanks(m_session, look(), node.ranks());
    const auto member = std::ranges::find(node.members, look().rank(), &StackNode::Member::rank);
    if (member == node.members.end() || member->thread == 0) {
        return;
    }
    const auto select =
        [this, chosen = *member,
         place = (node.library ? nodeAt(index.parent()) : node).location](const Status& selected) {
            if (selected) {
                if (chosen.frame.level >= 0) {
                    look().selectId(chosen.frame);
                } else {
                    selectByLine(chosen.rank, place);
                }
            }
        };
    m_selections.start(m_session.threads().selectThread(member->rank, member->thread), select);
}

/// A stack that was read without gdb has no levels. The rank has its gdb by now.
void StacksDock::selectByLine(RankId rank, const SourceLocation& place) {
    const auto isThere = [place](const mi::Frame& frame) {
        return place.known() ? lineText({frame.fullName, frame.line, {}, {}}) == lineText(place)
                             : frame.function == place.function;
    };
    m_selections.start(m_session.threads().collectStacks({rank}, Threads::Selected),
                       [this, rank, isThere](const Result<QVector<ThreadStack>>& stacks) {
                           const QVector<mi::Frame> frames = stacks.value().value(0).frames;
                           if (const auto frame = std::ranges::find_if(frames, isThere);
                               look().rank() == rank && frame != frames.end()) {
                               look().selectId(*frame);
                           }
                       });
}

} // namespace stopline::app
