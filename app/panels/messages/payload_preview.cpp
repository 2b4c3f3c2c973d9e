#include "app/panels/messages/payload_preview.h"

#include "app/widgets/short_numbers.h"
#include "replay/debugger/session/inspect/message_data.h"
#include "replay/model/describe/words.h"

#include <QTextDocument>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

PayloadPreview::PayloadPreview(Access session, Look* look, QWidget* parent)
    : QLabel(parent), m_session(session), m_look(look) {
    constexpr int kSettleMs = 120; // the arrow keys pass over many calls
    setObjectName(u"payload"_s);
    setTextFormat(Qt::RichText);
    setTextInteractionFlags(Qt::TextBrowserInteraction);
    setWordWrap(true);
    setMargin(4);
    hide();
    m_due.setParent(this);
    m_due.setSingleShot(true);
    m_due.setInterval(kSettleMs);
    connect(&m_due, &QTimer::timeout, this, &PayloadPreview::reload);
    connect(this, &QLabel::linkActivated, this, &PayloadPreview::onLink);
    connect(look, &Look::callChanged, this, [this] {
        m_reading.cancel();
        m_hasData = false;
        hide();
        m_due.start();
    });
    connect(m_session.events(), &SessionEvents::stopped, this, [this] {
        if (!m_hasData) {
            m_due.start();
        }
    });
}

void PayloadPreview::reload() {
    constexpr qsizetype kShownValues = 8;
    constexpr qsizetype kShownMessages = 2;
    const auto call = m_look->call();
    if (!call || !parentWidget()->isVisible() || !movesData(m_session.recording().timeline(), *call)) {
        return;
    }
    show();
    if (!m_session.ranks().anyoneLives() && !m_session.ranks().retired()) {
        setText(tr("<a href='replay'>Replay the job to see the data</a>"));
        return;
    }
    setText(tr("Reading the data…"));
    m_reading.cancel();
    m_reading.start(readPayloads(m_session, {*call}), [this](const Result<QVector<Payload>>& payloads) {
        m_hasData = payloads.ok();
        if (!payloads) {
            setText(tr("No data: %1.").arg(payloads.error().text.toHtmlEscaped()));
            return;
        }
        QStringList counts;
        for (const Payload& payload : payloads.value()) {
            counts
                << u"%1 × %2"_s.arg(payload.size / quint64(payload.elementBytes())).arg(payload.typeText());
        }
        counts.removeDuplicates();
        emit countsRead(counts);
        QString html;
        QStringList exact;
        for (const Payload& payload : payloads.value().mid(0, kShownMessages)) {
            const QStringList lines = payload.lines(kShownValues);
            html += u"%1<br><code>%2</code><br>"_s.arg(lines.first().toHtmlEscaped(),
                                                       withShortNumbers(lines.value(1)).toHtmlEscaped());
            exact << lines.value(1);
        }
        setToolTip(Qt::convertFromPlainText(exact.join(u'\n')));
        setText(html + tr("<a href='array'>Show all data in the array viewer</a>"));
    });
}

void PayloadPreview::onLink(const QString& link) {
    if (const auto call = m_look->call(); call && link == u"array") {
        emit m_look->viewWanted(link, u"payload %1 %2"_s.arg(rankText(call->rank))
                                          .arg(m_session.recording().timeline().call(*call).begin.value()));
    } else if (const Status begun = m_session.searches().revive(); !begun) {
        setText(tr("No data: %1.").arg(begun.error().text.toHtmlEscaped()));
    }
}

} // namespace stopline::app
