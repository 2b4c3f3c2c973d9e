#include "app/views/deadlock_banner.h"

#include "app/views/explanation_dock.h"
#include "app/views/findings_dock.h"
#include "app/widgets/look.h"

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
    auto* details = new QPushButton(tr("Show findings"), this);
    auto* back = new QPushButton(tr("Go to just before this"), this);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(12, 3, 4, 3);
    row->addWidget(text, 1);
    row->addWidget(newExplainButton(look, this));
    row->addWidget(details);
    row->addWidget(back);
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
        setVisible(deadlock != nullptr);
    });
    connect(details, &QPushButton::clicked, look, [look] { emit look->viewWanted(u"findings"_s, {}); });
    connect(back, &QPushButton::clicked, this, [look, monitor] {
        if (const Finding* deadlock = monitor->deadlock()) {
            goBeforeFinding(look, *deadlock, std::size_t(deadlock - monitor->findings().data()));
        }
    });
}

} // namespace stopline::app
