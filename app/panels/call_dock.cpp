#include "app/panels/call_dock.h"

#include "app/panels/call_details.h"
#include "app/panels/payload_preview.h"
#include "app/widgets/look.h"

#include <QEvent>
#include <QTextBrowser>
#include <QVBoxLayout>

namespace stopline::app {

CallDock::CallDock(Access session, Look* look, QWidget* parent)
    : QDockWidget(tr("Call"), parent), m_session(session), m_look(look), m_view(new QTextBrowser(this)) {
    setObjectName(QStringLiteral("call"));
    m_view->setFrameShape(QFrame::NoFrame);
    m_view->setOpenLinks(false);
    m_view->setPlaceholderText(
        tr("Select a call in the diagram to see its details."));
    setWidget(new QWidget(this));
    auto* layout = new QVBoxLayout(widget());
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    layout->addWidget(m_view, 1);
    layout->addWidget(new PayloadPreview(session, look, widget()));
    connect(m_view, &QTextBrowser::anchorClicked, this, [this](const QUrl& url) {
        if (const auto call = callOfLink(url.toString())) {
            m_look->selectCall(*call, true);
            emit callShown();
        } else {
            m_look->selectCall(m_look->call(), true);
        }
    });
    connect(look, &Look::callChanged, this, &CallDock::reload);
    connect(m_session.events(), &replay::SessionEvents::timelineChanged, this, &CallDock::reload);
}

void CallDock::reload() {
    const auto call = m_look->call();
    const QString html = call ? callDetailsHtml(m_session, *call, palette()) : QString();
    if (html.isEmpty()) {
        m_view->clear();
    } else if (html != m_view->property("shown").toString()) {
        m_view->setHtml(html);
    }
    m_view->setProperty("shown", html);
}

void CallDock::changeEvent(QEvent* event) {
    QDockWidget::changeEvent(event);
    if (event->type() == QEvent::PaletteChange) {
        reload();
    }
}

QString CallDock::text() const {
    return m_view->toPlainText();
}

} // namespace stopline::app
