#include "app/serve/served_request.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <QCoreApplication>
#include <QTimer>

namespace stopline::app {

using namespace Qt::StringLiterals;

void ServedRequest::add(const RunEvent& event) {
    STOPLINE_ASSERT(!isFinished(), "nothing follows the last event of a request");
    m_events.push_back(event);
    m_characters += event.text.size();
    emit added(event);
}

void ServedRequest::setProgress(const QString& text) {
    if (std::exchange(m_progress, text) != text) {
        emit added({RunEvent::Kind::Progress, text});
    }
}

void ServedRequest::follow(const QObject* client, const std::function<void(const RunEvent&)>& send) {
    send({.kind = RunEvent::Kind::Accepted, .number = number});
    std::ranges::for_each(m_events, send);
    if (isFinished()) {
        return;
    }
    send({RunEvent::Kind::Progress, m_progress});
    ++m_followers;
    connect(this, &ServedRequest::added, client, send);
    connect(client, &QObject::destroyed, this, [this] {
        if (--m_followers == 0) {
            decide(false);
        }
    });
}

void ServedRequest::ask(const QString& question, const QString& action,
                        const std::function<void(bool)>& answer) {
    decide(false);
    m_answer = answer;
    add({RunEvent::Kind::Note, QString(question).replace(u"\n\n"_s, u"\n"_s)});
    if (asked.attended && isFollowed() && !asked.readOnly) {
        emit added({RunEvent::Kind::Question, action});
    } else {
        decide(asked.yes && !asked.readOnly);
    }
}

void ServedRequest::decide(bool yes) {
    if (m_answer) {
        m_refused = !yes;
        QTimer::singleShot(0, qApp, [yes, answer = std::exchange(m_answer, {})] { answer(yes); });
        emit stateChanged();
    }
}

void ServedRequest::cancel() {
    m_cancelled = true;
    emit stateChanged();
}

QString ServedRequest::summary() const {
    constexpr qsizetype kMostLetters = 100;
    const QString state = isFinished() ? u"exit code %1"_s.arg(m_events.back().number) : u"under way"_s;
    return u"request %1, %2: %3"_s.arg(QString::number(number), state,
                                       asked.verbs.join(u"; ").left(kMostLetters).simplified());
}

} // namespace stopline::app
