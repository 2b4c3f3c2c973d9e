#include "app/panels/frames/stack_dock.h"

#include "app/widgets/key_bindings.h"
#include "app/widgets/look.h"
#include "app/widgets/note_view.h"
#include "app/panels/frames/stack_model.h"
#include "app/script/text.h"
#include "app/widgets/short_places.h"
#include "replay/model/describe/words.h"

#include <QAction>
#include <QHeaderView>
#include <QSettings>
#include <QStyledItemDelegate>

namespace stopline::app {

namespace {

/// Drops the class or module of a function whose name does not fit.
class FunctionDelegate : public QStyledItemDelegate {
  public:
    using QStyledItemDelegate::QStyledItemDelegate;

  protected:
    void initStyleOption(QStyleOptionViewItem* option, const QModelIndex& index) const override {
        constexpr int kMargins = 6;
        QStyledItemDelegate::initStyleOption(option, index);
        if (option->fontMetrics.horizontalAdvance(option->text) + kMargins > option->rect.width()) {
            option->text = shortFunction(option->text);
        }
    }
};

} // namespace

StackDock::StackDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Stack"), parent), m_session(session), m_look(look), m_model(new StackModel(this)),
      m_view(new NoteView(this)),
      m_showInternal(new QAction(tr("Show frames of MPI and the debugger"), this)) {
    setObjectName(QStringLiteral("stack"));
    setWidget(m_view);
    m_view->setModel(m_model);
    m_view->setItemDelegateForColumn(StackModel::Function, new FunctionDelegate(this));
    m_view->setItemDelegateForColumn(StackModel::Location, new PlaceDelegate(this));
    m_view->header()->setSectionResizeMode(StackModel::Level, QHeaderView::ResizeToContents);
    m_view->header()->setStretchLastSection(false);
    m_view->header()->setSectionResizeMode(StackModel::Function, QHeaderView::Stretch);
    m_view->header()->setSectionResizeMode(StackModel::Location, QHeaderView::Fixed);
    connect(m_model, &QAbstractItemModel::modelReset, this, &StackDock::shareColumns);
    m_view->setTextElideMode(Qt::ElideMiddle);
    m_showInternal->setCheckable(true);
    m_showInternal->setChecked(QSettings().value(QStringLiteral("stack/showInternal"), false).toBool());
    m_model->setShowInternal(m_showInternal->isChecked());
    connect(m_showInternal, &QAction::toggled, this, [this](bool on) {
        m_model->setShowInternal(on);
        QSettings().setValue(QStringLiteral("stack/showInternal"), on);
        markSelected();
    });
    m_view->addAction(m_showInternal);
    m_view->setContextMenuPolicy(Qt::ActionsContextMenu);
    const auto choose = [this](const QModelIndex& index) {
        m_look->selectFrame(m_model->levelAt(index.row()));
    };
    connect(m_view, &QTreeView::clicked, this, choose);
    connect(m_view, &QTreeView::activated, this, choose);
    connect(look, &Look::stackChanged, this, &StackDock::reload);
    connect(look, &Look::frameChanged, this, &StackDock::markSelected);
    // The note names the state of the rank while there is no stack.
    connect(m_session.events(), &replay::SessionEvents::rankChanged, this, [this](RankId rank) {
        if (rank == m_look->rank() && m_look->frames().isEmpty()) {
            reload();
        }
    });
    for (const auto signal : {&replay::SessionEvents::ranksChanged, &replay::SessionEvents::verbsChanged}) {
        connect(m_session.events(), signal, this, [this] {
            if (m_look->frames().isEmpty()) {
                reload();
            }
        });
    }
    reload();
}

void StackDock::resizeEvent(QResizeEvent* event) {
    QDockWidget::resizeEvent(event);
    shareColumns();
}

/// The function and the line each get half of the width, and what the other one does not need.
void StackDock::shareColumns() {
    constexpr int kMostRows = 64;
    constexpr int kMargins = 10;
    QFont bold = m_view->font(); // as the selected frame is written
    bold.setBold(true);
    const QFontMetrics metrics(bold);
    const auto wanted = [&](int column) {
        int width = m_view->header()->sectionSizeHint(column);
        for (int row = 0; row < std::min(m_model->rowCount(), kMostRows); ++row) {
            width = std::max(width, metrics.horizontalAdvance(m_model->index(row, column).data().toString()) + kMargins);
        }
        return width;
    };
    const int room = width() - m_view->header()->sectionSizeHint(StackModel::Level);
    m_view->header()->resizeSection(StackModel::Location,
                                    std::min(wanted(StackModel::Location), std::max(room / 2, room - wanted(StackModel::Function))));
}

void StackDock::reload() {
    const RankId rank = m_look->rank();
    m_model->setFrames(m_look->frames(), m_look->frame(), m_look->stale());
    const replay::RankView view = m_session.ranks().rank(rank);
    if (!m_look->problem().isEmpty()) {
        m_view->setNote(m_look->problem());
    } else if (m_session.ranks().rankCount() == 0) {
        m_view->setNote(tr("The stack of the shown rank appears here when it has stopped."));
    } else if (view.phase == replay::RankPhase::Stopped) {
        m_view->setNote(tr("Reading the stack…"));
    } else {
        const bool runs =
            view.phase == replay::RankPhase::Running || view.phase == replay::RankPhase::Holding;
        m_view->setNote(
            tr("Rank %1: %2.").arg(rankText(rank)).arg(fullStateText(view)) +
            (runs ? tr("\nPause%1 shows its stack.").arg(keyNote(QStringLiteral("pause"))) : QString()));
    }
}

void StackDock::markSelected() {
    m_model->setSelected(m_look->frame());
    const int row = m_model->rowOf(m_look->frame());
    if (row >= 0) {
        m_view->setCurrentIndex(m_model->index(row, 0));
    }
}

} // namespace stopline::app
