#include "app/panels/breakpoints/breakpoints_dock.h"

#include "app/panels/breakpoints/breakpoints_model.h"
#include "app/widgets/breakpoint_dialog.h"
#include "app/widgets/key_bindings.h"
#include "app/widgets/note_view.h"
#include "app/script/breakpoint_syntax.h"
#include "app/script/selected_frame.h"
#include "app/widgets/short_places.h"

#include <QRegularExpression>
#include <QAction>
#include <QHeaderView>
#include <QLineEdit>
#include <QVBoxLayout>
#include <QMenu>
#include <QPushButton>

namespace stopline::app {

using namespace replay;

BreakpointsDock::BreakpointsDock(Access session, QWidget* parent)
    : QDockWidget(tr("Breakpoints"), parent), m_session(session),
      m_model(new BreakpointsModel(session, this)), m_view(new NoteView(this)), m_entry(new QLineEdit(this)) {
    setObjectName(QStringLiteral("breakpoints"));
    m_view->setModel(m_model);
    m_view->setNote(
        tr("Click the source margin, toggle a breakpoint at the cursor%1, or type a location below.")
            .arg(keyNote(QStringLiteral("toggleBreakpoint"))));
    m_view->header()->resizeSection(BreakpointsModel::Location, 190);
    m_view->setItemDelegateForColumn(BreakpointsModel::Location, new PlaceDelegate(this));
    m_entry->setPlaceholderText(tr("solver.c:118, or a function; then: if n > 3"));
    auto* body = new QWidget(this);
    auto* layout = new QVBoxLayout(body);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    layout->addWidget(m_view, 1);
    auto* kinds = new QMenu(this);
    for (const auto& kind : {std::pair{tr("Temporary breakpoint"), "tbreak LOCATION"},
                             {tr("Breakpoint that skips hits"), "break LOCATION ignore 10"},
                             {tr("Watchpoint"), "watch EXPRESSION rank all"},
                             {tr("Logpoint"), "log LOCATION \"i is {i}\""},
                             {tr("C++ throw"), "catch throw"},
                             {tr("MPI function"), "catch FUNCTION"},
                             {tr("Send to a peer"), "catch send peer NUMBER"},
                             {tr("Receive with a tag"), "catch recv tag NUMBER"}}) {
        kinds->addAction(kind.first, this, [this, kind] { draft(QString::fromLatin1(kind.second)); });
    }
    auto* more = new QPushButton(tr("Other kinds"), this);
    more->setMenu(kinds);
    auto* row = new QHBoxLayout;
    row->addWidget(m_entry, 1);
    row->addWidget(more);
    layout->addLayout(row);
    setWidget(body);

    auto* remove = new QAction(tr("Remove"), this);
    remove->setShortcut(QKeySequence::Delete);
    remove->setShortcutContext(Qt::WidgetShortcut);
    connect(remove, &QAction::triggered, this, [this] {
        if (const UserBreakpoint* b = m_model->at(m_view->currentIndex().row())) {
            m_session.breakpoints().remove(b->id);
        }
    });
    auto* edit = new QAction(tr("Edit…"), this);
    edit->setShortcut(Qt::Key_F2);
    edit->setShortcutContext(Qt::WidgetShortcut);
    connect(edit, &QAction::triggered, this, [this] {
        if (const UserBreakpoint* b = m_model->at(m_view->currentIndex().row())) {
            (new BreakpointDialog(m_session, *b, this))->open();
        }
    });
    m_view->addActions({edit, remove});
    m_view->setContextMenuPolicy(Qt::ActionsContextMenu);
    connect(m_view, &QTreeView::activated, this, [this, edit](const QModelIndex& index) {
        const UserBreakpoint* b = m_model->at(index.row());
        if (index.column() != BreakpointsModel::Location) {
            edit->trigger();
        } else if (b != nullptr && b->line > 0) {
            emit sourceWanted({b->file, b->line, {}, {}});
        }
    });
    connect(m_entry, &QLineEdit::returnPressed, this, &BreakpointsDock::addTyped);
}

void BreakpointsDock::draft(const QString& command) {
    static const QRegularExpression placeholder(QStringLiteral(".*\\b([A-Z]{4,})\\b"));
    show();
    raise();
    m_entry->setText(command);
    m_entry->setFocus();
    if (const auto match = placeholder.match(command); match.hasMatch()) {
        m_entry->setSelection(int(match.capturedStart(1)), int(match.capturedLength(1)));
    }
}

void BreakpointsDock::addTyped() {
    const QString text = m_entry->text().trimmed();
    if (text.isEmpty()) {
        return;
    }
    const QString verb = text.section(u' ', 0, 0);
    const QString rest = text.section(u' ', 1);
    const bool named = isBreakpointVerb(verb) && !rest.isEmpty() && !rest.startsWith(u"if ");
    const auto spec = parseBreakpoint(named ? verb : QStringLiteral("break"), named ? rest : text, m_session.groups());
    if (!spec) {
        m_session.notices().say(Severity::Warning, tr("The breakpoint was not added: %1").arg(spec.error().text));
    } else if (addBreakpointHere(m_session, spec.value()) != 0) {
        m_entry->clear();
    }
}

} // namespace stopline::app
