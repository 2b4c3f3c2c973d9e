#include "app/views/deadlock_banner.h"

#include "app/views/findings_dock.h"
#include "app/widgets/look.h"
#include "replay/session/session_parts.h"

#include <QHBoxLayout>
#include <QPushButton>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

DeadlockBanner::DeadlockBanner(Look* look, QWidget* parent) : QFrame(parent) {
    setObjectName(u"deadlockBanner"_s);
    setStyleSheet(u"#deadlockBanner { background: rgba(213, 94, 0, 60); border-left: 4px solid #d55e00; }"_s);
    auto* text = new QLabel(this);
    text->setTextFormat(Qt::PlainText);
    text->setWordWrap(true);
    text->setTextInteractionFlags(Qt::TextSelectableByMouse);
    auto* details = new QPushButton(tr("Show findings"), this);
    auto* back = new QPushButton(tr("Go to just before this"), this);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(8, 3, 4, 3);
    row->addWidget(text, 1);
    row->addWidget(details);
    row->addWidget(back);
    hide();

    const FindingMonitor* monitor = &look->session()->parts().findings;
    connect(monitor, &FindingMonitor::changed, this, [this, monitor, text] {
        const Finding* deadlock = monitor->deadlock();
        text->setText(deadlock != nullptr ? deadlock->text : QString());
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
