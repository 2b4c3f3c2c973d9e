#pragma once

#include "replay/debugger/session/api/notice_api.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/job_scope.h"

#include <QString>
#include <QStringList>

#include <functional>
#include <set>

namespace stopline::replay {

class SessionEvents;

/// Sends messages to the user and remembers which ones must not be repeated. Core owns it.
class Notices final : public NoticeApi {

  public:
    Notices(SessionEvents& events, JobScope& job);

    void say(Severity severity, const QString& text, const QString& remedy = {}) override;
    /// Warns, and reports the requested operation as failed.
    void refuse(const QString& why, const QString& remedy = {});
    /// True the first time that `key` is seen since the job started.
    bool firstTime(const QString& key);
    /// Sends a message that holds only for the execution on show.
    void sayOfExecution(Severity severity, const QString& text, const QString& remedy = {});
    /// Withdraws the messages of sayOfExecution().
    void withdraw();

    void setAsker(Asker asker) override { m_asker = std::move(asker); }
    /// Returns false in a script.
    [[nodiscard]] bool canAsk() const { return static_cast<bool>(m_asker); }
    /// Without an asker the answer is no.
    void ask(const Question& question, const Answer& answer) {
        m_asker ? m_asker(question, answer) : answer(false);
    }

  private:
    SessionEvents& m_events;

    Asker m_asker;
    PerJob<std::set<QString>> m_seen;
    QStringList m_saidOfExecution;
};

} // namespace stopline::replay
