#include "app/panels/history/go_back_group.h"

#include "app/panels/diagram/diagram_pane.h"
#include "app/widgets/actions.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QToolButton>

namespace stopline::app {

GoBackGroup::GoBackGroup(const Actions& actions, DiagramPane* diagram, QWidget* parent)
    : Banner(QColor::fromRgb(kPastTint), parent) {
    setObjectName(QStringLiteral("goBack"));
    setAccessibleName(tr("Go back"));
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(10, 0, 2, 0);
    row->setSpacing(0);
    row->addWidget(new QLabel(tr("<b>Back</b>"), this));
    row->addSpacing(4);
    const auto add = [&](QAction* action, const QString& label) {
        action->setIconText(label);
        auto* button = new QToolButton(this);
        button->setDefaultAction(action);
        button->setAutoRaise(true);
        button->setFocusPolicy(Qt::NoFocus);
        button->setIconSize(QSize(18, 18));
        button->setToolButtonStyle(label.isEmpty() ? Qt::ToolButtonIconOnly : Qt::ToolButtonTextBesideIcon);
        diagram->previewOnHover(button);
        row->addWidget(button);
    };
    const QStringList labels{tr("Continue"), tr("Over"), tr("Into"),
                             tr("Out")}; // as in the forward direction
    for (qsizetype i = 0; i < labels.size(); ++i) {
        add(actions.reverse.at(i), labels.at(i));
    }
    add(actions.rollback, tr("One call"));
    add(actions.forward, {});
    add(actions.go, tr("To stopline"));
    add(actions.undo, tr("Undo"));
    add(actions.redo, {});
}

} // namespace stopline::app
