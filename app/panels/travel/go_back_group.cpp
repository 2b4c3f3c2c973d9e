#include "app/panels/travel/go_back_group.h"

#include "app/panels/diagram/diagram_pane.h"
#include "app/widgets/actions.h"

#include <QAction>
#include <QHBoxLayout>
#include <QMenu>
#include <QToolButton>

namespace stopline::app {

GoBackGroup::GoBackGroup(const Actions& actions, DiagramPane* diagram, QWidget* parent)
    : Banner(QColor::fromRgb(kPastTint), parent) {
    setObjectName(QStringLiteral("goBack"));
    setAccessibleName(tr("Go back"));
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(10, 0, 2, 0);
    row->setSpacing(10);
    const auto add = [&](QAction* action, const QString& label, const QList<QAction*>& related) {
        action->setIconText(label);
        auto* button = new QToolButton(this);
        button->setDefaultAction(action);
        button->setAutoRaise(true);
        button->setFocusPolicy(Qt::NoFocus);
        button->setIconSize(QSize(18, 18));
        button->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
        button->setMenu(new QMenu(button));
        button->menu()->addActions(related);
        button->setPopupMode(QToolButton::MenuButtonPopup);
        diagram->previewOnHover(button);
        row->addWidget(button);
    };
    add(actions.undo, tr("Undo"), {actions.redo});
    add(actions.reverse.at(1), tr("Line back"), actions.reverse);
    add(actions.rollback, tr("Message back"), {actions.forward, actions.stepBack, actions.stepForward});
}

} // namespace stopline::app
