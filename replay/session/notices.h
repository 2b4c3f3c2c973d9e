#pragma once

#include "replay/session/session_types.h"

#include <QString>
#include <QStringList>

#include <functional>
#include <set>

namespace stopline::replay {

class SessionEvents;

/// A yes-or-no question in plain text. The default answer is no.
struct Question {
    QString title;
    QString text;
    QString acceptLabel; ///< names the action, as in "Re-execute"
};

/// Sends messages to the user and remembers which ones must not be repeated.
class Notices {

  public:
    explicit Notices(SessionEvents& events);

    void say(Severity severity, const QString& text, const QString& remedy = {});
    /// Warns, and reports the requested operation as failed.
    void refuse(const QString& why, const QString& remedy = {});
    /// True the first time that `key` is seen since the job started.
    bool firstTime(const QString& key);
    /// As firstTime(), but replays of the recording do not reset it.
    bool firstTimeInRecording(const QString& key);
    void beginJob(bool replay);
    /// Sends a message that holds only for the execution on show.
    void sayOfExecution(Severity severity, const QString& text, const QString& remedy = {});
    /// Withdraws the messages of sayOfExecution().
    void withdraw();

    using Answer = std::function<void(bool yes)>;
    /// Shows a question and answers once, from the event loop.
    using Asker = std::function<void(const Question&, const Answer&)>;
    void setAsker(Asker asker) { m_asker = std::move(asker); }
    /// False in a script.
    [[nodiscard]] bool canAsk() const { return static_cast<bool>(m_asker); }
    /// Without an asker the answer is no.
    void ask(const Question& question, const Answer& answer) {
        m_asker ? m_asker(question, answer) : answer(false);
    }

  private:
    SessionEvents& m_events;

    Asker m_asker;
    std::set<QString> m_seenInJob;
    std::set<QString> m_seenInRecording;
    QStringList m_saidOfExecution;
};

} // namespace stopline::replay
