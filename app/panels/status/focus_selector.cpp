#include "app/panels/status/focus_selector.h"

#include "app/script/text.h"
#include "app/widgets/steady_width.h"

#include <QMenu>

namespace stopline::app {

using namespace replay;

FocusSelector::FocusSelector(Access session, const Actions* actions, QWidget* parent) : QToolButton(parent) {
    setFocusPolicy(Qt::NoFocus);
    setAutoRaise(true);
    setCheckable(true);
    setToolTip(tr("The ranks on which Continue, Pause and the steps act"));
    setMenu(new QMenu(this));
    menu()->setToolTipsVisible(true);
    menu()->addActions({actions->scopeAll, actions->scopeGroup, actions->scopeRank, actions->chooseRank});
    setPopupMode(InstantPopup);
    const QString widest = tr("Focus: ranks 0,00");
    fixWidthFor(*this, {widest});
    const auto follow = [this, session, widest] {
        const Focus focus = session.ranks().focus();
        setText(
            fontMetrics().elidedText(tr("Focus: %1").arg(focus.all() ? tr("all ranks") : focusText(focus)),
                                     Qt::ElideRight, fontMetrics().horizontalAdvance(widest)));
        setChecked(!focus.all());
    };
    connect(session.events(), &SessionEvents::focusChanged, this, follow);
    connect(session.events(), &SessionEvents::ranksChanged, this, follow);
    follow();
}

} // namespace stopline::app
