#include "app/mcp/tool_call.h"

#include <QCoreApplication>
#include <QProcess>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr qsizetype kMostNoteBytes = 1800;
constexpr qsizetype kMostPlaceBytes = 1200;
constexpr qsizetype kMostLineBytes = 350;

QString shortened(const QString& text, qsizetype mostBytes) {
    const QByteArray bytes = text.toUtf8();
    if (bytes.size() <= mostBytes) {
        return text;
    }
    return QString::fromUtf8(utf8Prefix(bytes, mostBytes)) + u"… (%1 bytes in all)"_s.arg(bytes.size());
}

/// The last notes matter most, because the reason for a failure is among them.
QString lastNotes(QStringList notes) {
    QString text;
    while (!notes.isEmpty() &&
           (text.isEmpty() || QString(notes.last() + text).toUtf8().size() < kMostNoteBytes)) {
        text.prepend(shortened(notes.takeLast(), kMostNoteBytes) + u'\n');
    }
    return notes.isEmpty() ? text : u"(%1 earlier notes are left out.)\n"_s.arg(notes.size()) + text;
}

QString trustLine(const QJsonObject& trust) {
    QString reason = trust[u"reason"].toString();
    if (reason.isEmpty()) {
        return u"Trust: "_s + trust[u"state"].toString();
    }
    if (trust[u"rank"].isDouble()) {
        reason.prepend(u"rank %1 "_s.arg(trust[u"rank"].toInt()));
    }
    if (trust[u"goodRun"].toBool()) {
        reason.prepend(u"in the good run, ");
    }
    if (const QJsonValue place = trust[u"location"]; place.isObject()) {
        reason += u", at %1:%2"_s.arg(place[u"file"].toString().section(u'/', -1),
                                      QString::number(place[u"line"].toInt()));
    }
    return u"Trust: %1 (%2)"_s.arg(trust[u"state"].toString(), shortened(reason, kMostLineBytes));
}

} // namespace

ToolCall::ToolCall(ToolPlan plan, QObject* parent, Done done)
    : QObject(parent), m_plan(std::move(plan)), m_done(std::move(done)), m_pager(m_plan.page) {
    QTimer::singleShot(0, this, m_plan.serve.isEmpty() ? &ToolCall::sendRequest : &ToolCall::startRun);
}

void ToolCall::cancel() {
    m_cancelled = true;
    if (m_client && m_plan.request.kind == RunRequest::Kind::Perform) {
        m_client->cancel();
    }
}

void ToolCall::startRun() {
    constexpr int kStillOpening = 3; // the exit code of a wait that has timed out
    if (m_plan.run.isEmpty()) {
        m_plan.run = unusedRunName({});
    }
    auto* serve = new QProcess(this);
    serve->setWorkingDirectory(m_plan.directory);
    serve->setStandardInputFile(QProcess::nullDevice());
    serve->setProcessChannelMode(QProcess::MergedChannels);
    connect(serve, &QProcess::errorOccurred, this, [this, serve](QProcess::ProcessError error) {
        if (error == QProcess::FailedToStart) {
            m_done(u"Stopline cannot start in `%1`: %2"_s.arg(m_plan.directory, serve->errorString()), true);
        }
    });
    connect(serve, &QProcess::finished, this, [this, serve](int code) {
        const QString said = shortened(QString::fromUtf8(serve->readAll()).trimmed(), kMostNoteBytes);
        if (code != 0 && code != kStillOpening) {
            m_done(said, true);
            return;
        }
        m_notes << said;
        sendRequest();
    });
    connect(qApp, &QCoreApplication::aboutToQuit, this, [this, serve] { serve->disconnect(this); });
    serve->start(QCoreApplication::applicationFilePath(),
                 QStringList{u"serve"_s, u"--name"_s, m_plan.run, u"--wait"_s, u"30"_s} + m_plan.serve);
}

void ToolCall::sendRequest() {
    const Result<RunAddress> run = findRun(m_plan.run);
    if (!run || m_cancelled) {
        m_done(shortened(run.error().text, kMostNoteBytes), true);
        return;
    }
    m_plan.run = run.value().name;
    m_plan.request.seconds = std::max(int(m_deadline.remainingTime() / 1000), 1);
    m_client = new RunClient(run.value(), m_plan.request, this, std::bind_front(&ToolCall::take, this));
}

void ToolCall::take(const RunEvent& event) {
    switch (event.kind) {
    case RunEvent::Kind::Accepted:
        m_number = event.number;
        break;
    case RunEvent::Kind::Text:
    case RunEvent::Kind::Json:
        m_text += m_pager.take(event.text);
        break;
    case RunEvent::Kind::Note:
        m_notes << event.text;
        break;
    case RunEvent::Kind::Progress:
    case RunEvent::Kind::Question:
        m_progress = shortened(event.text, kMostLineBytes);
        break;
    case RunEvent::Kind::Done:
    case RunEvent::Kind::Pending:
        m_done(resultText(event),
               m_pager.lacksPage() || (event.number != 0 && m_plan.request.kind != RunRequest::Kind::Cancel));
        break;
    case RunEvent::Kind::Refused:
        m_done(event.text, true);
        break;
    }
}

QString ToolCall::resultText(const RunEvent& last) const {
    QString text = m_text;
    if (m_pager.isCut()) {
        text += m_pager.totalText();
        if (m_pager.nextPage() > 0) {
            text += u" For more, call `answer` with request %1 and page %2."_s.arg(m_number).arg(
                m_pager.nextPage());
        }
        text += u'\n';
    }
    text += lastNotes(m_notes);
    if (last.kind == RunEvent::Kind::Pending) {
        text += u"Request %1 is still under way (%2). Call `answer` or `cancel` with that number.\n"_s.arg(
            QString::number(m_number), m_progress);
    }
    return text + u"\nRanks of run `%1`:\n%2\n%3"_s.arg(m_plan.run, shortened(last.text, kMostPlaceBytes),
                                                        trustLine(last.trust));
}

} // namespace stopline::app
