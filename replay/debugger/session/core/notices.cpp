#include "replay/debugger/session/core/notices.h"

#include "replay/debugger/session/api/session_events.h"

#include <utility>

namespace stopline::replay {

Notices::Notices(SessionEvents& events, JobScope& job) : m_events(events), m_seen(job) {}

void Notices::say(Severity severity, const QString& text, const QString& remedy) {
    emit m_events.message(severity, text, remedy);
}

void Notices::refuse(const QString& why, const QString& remedy) {
    emit m_events.message(Severity::Warning, why, remedy);
    emit m_events.operationFinished(false, why);
}

bool Notices::firstTime(const QString& key) {
    return m_seen->insert(key).second;
}

void Notices::sayOfExecution(Severity severity, const QString& text, const QString& remedy) {
    m_saidOfExecution << text;
    say(severity, text, remedy);
}

void Notices::withdraw() {
    for (const QString& text : std::exchange(m_saidOfExecution, {})) {
        emit m_events.messageGone(text);
    }
}

} // namespace stopline::replay
