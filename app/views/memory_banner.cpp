#include "app/views/memory_banner.h"

#include "app/widgets/look.h"
#include "replay/session/api/memory_api.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QPushButton>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

MemoryBanner::MemoryBanner(Access session, Look* look, QWidget* parent)
    : Banner(QColor::fromRgb(0xd55e00), parent) {
    setObjectName(u"memoryBanner"_s);
    auto* text = new QLabel(this);
    text->setTextFormat(Qt::PlainText);
    text->setWordWrap(true);
    auto* search = new QPushButton(tr("Check memory"), this);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(12, 3, 4, 3);
    row->addWidget(text, 1);
    row->addWidget(search);
    hide();

    connect(session.events(), &SessionEvents::findingsChanged, this, [this, session, text] {
        const Finding* crash = session.memory().offer();
        text->setText(crash != nullptr ? tr("%1 An earlier memory error may be the cause.").arg(crash->text)
                                       : QString());
        setVisible(crash != nullptr);
    });
    connect(search, &QPushButton::clicked, look, [look] {
        emit look->viewWanted(u"findings"_s, {});
        emit look->commandWanted(u"check-memory"_s);
    });
}

} // namespace stopline::app
