#include "app/views/groups_menu.h"

#include "app/script/breakpoint_syntax.h"
#include "app/script/text.h"
#include "app/views/following_dock.h"
#include "replay/debugger/session/inspect/rank_queries.h"

#include <QDialog>
#include <QDialogButtonBox>
#include <QFormLayout>
#include <QLabel>
#include <QLineEdit>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

GroupsMenu::GroupsMenu(Access session, Look* look, QWidget* parent)
    : QMenu(tr("G&roups"), parent), m_session(session), m_look(look) {
    setObjectName(u"groups"_s);
    connect(this, &QMenu::aboutToShow, this, &GroupsMenu::fill);
}

QVector<RankId> GroupsMenu::ranksOfSelectedCall() const {
    const Timeline& timeline = m_session.recording().timeline();
    const auto call = m_look->call();
    if (!call || !hasCall(timeline, *call)) {
        return {};
    }
    return communicatorRanks(m_session.recording().timeline(), call->rank,
                             timeline.details(call->rank, timeline.call(*call).beginDetails).comm);
}

void GroupsMenu::fill() {
    clear();
    m_remove->clear();
    RankGroups& groups = m_session.groups();
    for (const QString& name : groups.all().keys()) {
        const QVector<RankId> ranks = groups.all().value(name);
        addAction(u"%1: %2"_s.arg(name, ranksText(ranks)), this, [this, ranks] {
            focusOnRanks(m_session, *m_look, ranks);
        })->setEnabled(ranks.last().value() < m_session.ranks().rankCount());
        m_remove->addAction(name, this, [&groups, name] { groups.remove(name); });
    }
    addSeparator();
    addAction(tr("New group…"), this, [this, focus = m_session.ranks().focus()] {
        createGroup(focus.rank ? QVector<RankId>{*focus.rank} : focus.group);
    });
    addAction(tr("New group from the selected call's communicator…"), this, [this] {
        createGroup(ranksOfSelectedCall());
    })->setEnabled(!ranksOfSelectedCall().isEmpty());
    addMenu(m_remove)->setEnabled(!groups.all().isEmpty());
}

void GroupsMenu::createGroup(const QVector<RankId>& ranks) {
    auto* dialog = new QDialog(parentWidget());
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setWindowTitle(tr("New group"));
    auto* name = new QLineEdit(dialog);
    auto* members = new QLineEdit(ranksText(ranks), dialog);
    members->setPlaceholderText(u"0-3,7"_s);
    auto* problem = new QLabel(dialog);
    problem->setTextFormat(Qt::PlainText);
    problem->setWordWrap(true);
    auto* buttons = new QDialogButtonBox(QDialogButtonBox::Ok | QDialogButtonBox::Cancel, dialog);
    auto* form = new QFormLayout(dialog);
    form->addRow(tr("&Name"), name);
    form->addRow(tr("&Ranks"), members);
    form->addRow(problem);
    form->addRow(buttons);
    connect(buttons, &QDialogButtonBox::rejected, dialog, &QDialog::reject);
    connect(buttons, &QDialogButtonBox::accepted, dialog, [=, this] {
        RankGroups& groups = m_session.groups();
        const auto chosen = parseRanks(members->text(), groups);
        const Status defined = chosen ? groups.define(name->text().trimmed(), *chosen)
                                      : Error{ErrorCode::Unavailable, tr("Ranks are a list like 0-3,7.")};
        problem->setText(defined.error().text);
        dialog->adjustSize();
        if (defined) {
            dialog->accept();
        }
    });
    dialog->open();
}

} // namespace stopline::app
