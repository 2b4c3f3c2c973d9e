#include "app/panels/past_banner.h"

#include "replay/session/session.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QTimer>
#include <QToolButton>

namespace stopline::app {

PastBanner::PastBanner(replay::Session* session, QAction* present, QWidget* parent)
    : Banner(QColor::fromRgb(0x009e73), parent), m_session(session), m_text(new QLabel(this)) {
    setObjectName(QStringLiteral("pastBanner"));
    auto* button = new QToolButton(this);
    button->setDefaultAction(present);
    button->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    m_text->setWordWrap(true);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(12, 2, 4, 2);
    row->addWidget(m_text, 1);
    row->addWidget(button);

    auto* due = new QTimer(this); // many ranks change at once
    due->setSingleShot(true);
    connect(due, &QTimer::timeout, this, &PastBanner::refresh);
    connect(session, &replay::Session::verbsChanged, due, qOverload<>(&QTimer::start));
    refresh();
}

void PastBanner::refresh() {
    QVector<RankId> ranks;
    for (int i = 0; i < m_session->rankCount(); ++i) {
        if (m_session->rank(RankId(i)).past) {
            ranks << RankId(i);
        }
    }
    setVisible(!ranks.isEmpty());
    m_text->setText(tr("<b>In the past: %1.</b> The live job waits, and keeps its output and files.")
                        .arg(replay::rankListText(ranks)));
}

} // namespace stopline::app
