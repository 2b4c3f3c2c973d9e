#include "app/views/deadlock_banner.h"

#include "app/views/explanation_dock.h"
#include "app/widgets/look.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/finding_api.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

DeadlockBanner::DeadlockBanner(Access session, Look* look, QWidget* parent)
    : Banner(QColor::fromRgb(0xd55e00), parent), m_session(session) {
    setObjectName(u"deadlockBanner"_s);
    auto* text = new QLabel(this);
    text->setTextFormat(Qt::PlainText);
    text->setWordWrap(true);
    text->setTextInteractionFlags(Qt::TextSelectableByMouse);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(12, 3, 4, 3);
    row->addWidget(text, 1);
    auto* stack = new QPushButton(tr("Show the stack"), this);
    stack->setToolTip(tr("Pause the waiting ranks, to see their stacks and variables"));
    stack->setFocusPolicy(Qt::TabFocus);
    connect(stack, &QPushButton::clicked, look, [look] { emit look->commandWanted(u"pause"_s); });
    connect(look, &Look::stackChanged, this, [this, look, stack] {
        stack->setVisible(m_session.ranks().rank(look->rank()).phase != RankPhase::Stopped);
    });
    row->addWidget(stack);
    row->addWidget(newExplainButton(look, this));
    hide();

    const FindingApi* monitor = &m_session.findings();
    connect(session.events(), &SessionEvents::findingsChanged, this, [this, look, monitor, text] {
        const Finding* deadlock = monitor->deadlock();
        text->setText(deadlock != nullptr ? deadlock->text : QString());
        if (deadlock != nullptr && isHidden() && !look->call() &&
            m_session.ranks().rank(look->rank()).phase == RankPhase::Running) {
            if (const FindingSource& place = deadlock->sides.front().source; place.line > 0) {
                emit look->callSourceWanted({place.file, place.line, place.function, {}});
            }
        }
        if (deadlock != nullptr && isHidden() && !m_session.explainer().explaining()) {
            emit look->viewWanted(u"findings"_s, u""_s);
        }
        setVisible(deadlock != nullptr);
    });
}

} // namespace stopline::app
