#include "app/panels/messages/call_dock.h"

#include "app/panels/messages/call_details.h"
#include "app/panels/messages/payload_preview.h"
#include "app/widgets/look.h"
#include "replay/model/describe/call_words.h"
#include "replay/analyses/session/api/call_stack_reader.h"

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
    auto* preview = new PayloadPreview(session, look, widget());
    layout->addWidget(preview);
    connect(preview, &PayloadPreview::countsRead, this, [this](const QStringList& counts) {
        m_counts = counts;
        reload();
    });
    connect(m_view, &QTextBrowser::anchorClicked, this, [this](const QUrl& url) {
        if (const auto call = callOfLink(url.toString())) {
            m_look->selectCall(*call, true);
            emit callShown();
        } else if (url.scheme() == u"frame" && url.path().toUInt() < m_stack.size()) {
            const replay::FindingSource frame = m_stack[url.path().toUInt()];
            emit m_look->callSourceWanted({frame.file, frame.line, frame.function, {}});
        } else {
            m_look->selectCall(m_look->call(), true);
        }
    });
    constexpr int kSettleMs = 120; // the arrow keys pass over many calls
    m_stackDue.setSingleShot(true);
    m_stackDue.setInterval(kSettleMs);
    connect(&m_stackDue, &QTimer::timeout, this, &CallDock::readStack);
    connect(look, &Look::callChanged, this, [this] {
        m_stack.clear();
        m_counts.clear();
        m_stackDue.start();
        reload();
    });
    connect(this, &QDockWidget::visibilityChanged, &m_stackDue, qOverload<>(&QTimer::start));
    connect(m_session.events(), &replay::SessionEvents::stopped, &m_stackDue, qOverload<>(&QTimer::start));
    connect(m_session.events(), &replay::SessionEvents::timelineChanged, this, &CallDock::reload);
}

void CallDock::reload() {
    const auto call = m_look->call();
    const QString html = call ? callDetailsHtml(m_session, *call, palette(), m_stack, m_counts) : QString();
    if (html.isEmpty()) {
        m_view->clear();
    } else if (html != m_view->property("shown").toString()) {
        m_view->setHtml(html);
    }
    m_view->setProperty("shown", html);
}

void CallDock::readStack() {
    const auto call = m_look->call();
    if (!call || !m_stack.empty() || !isVisible() || !replay::hasCall(m_session.recording().timeline(), *call)) {
        return;
    }
    m_requests.start(replay::readCallStack(m_session, *call), [this, call](const Result<replay::CallStack>& stack) {
        if (stack && m_look->call() == call) {
            m_stack = stack.value();
            reload();
        }
    });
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
