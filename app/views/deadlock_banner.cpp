#include "app/views/deadlock_banner.h"

#include "app/views/findings_dock.h"
#include "app/widgets/look.h"
#include "replay/session/session_parts.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

DeadlockBanner::DeadlockBanner(Look* look, QWidget* parent) : Banner(QColor::fromRgb(0xd55e00), parent) {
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
    row->addWidget(details);
    row->addWidget(back);
    hide();

    const FindingMonitor* monitor = &look->session()->parts().findings;
    connect(monitor, &FindingMonitor::changed, this, [this, look, monitor, text] {
        const Finding* deadlock = monitor->deadlock();
        text->setText(deadlock != nullptr ? deadlock->text : QString());
        if (deadlock != nullptr && isHidden() && !look->call() &&
            look->session()->rank(look->rank()).phase == RankPhase::Running) {
            if (const FindingSource& place = deadlock->sides.front().source; place.line > 0) {
                emit look->callSourceWanted({place.file, place.line, place.function, {}});
            }
        }
        setVisible(deadlock != nullptr);
    });
    connect(details, &QPushButton::clicked, look, [look] { emit look->viewWanted(u"findings"_s, {}); });
    connect(back, &QPushButton::clicked, look, [look, monitor] {
        if (const Finding* deadlock = monitor->deadlock()) {
            goBeforeFinding(look, *deadlock);
        }
    });
}

} // namespace stopline::app
