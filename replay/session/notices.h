#pragma once

#include "replay/session/session_types.h"

#include <QString>
#include <QStringList>

#include <set>

namespace stopline::replay {

class SessionEvents;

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

  private:
    SessionEvents& m_events;

    std::set<QString> m_seenInJob;
    std::set<QString> m_seenInRecording;
    QStringList m_saidOfExecution;
};

} // namespace stopline::replay
