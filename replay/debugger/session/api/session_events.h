#pragma once

#include <QByteArray>
#include <QObject>
#include <QString>

#include "replay/debugger/session/api/session_types.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

/// The notifications that a session sends to its front ends. The session owns this object, which has no
/// state. A signal can arrive while the session is in the middle of a change, so a receiver that gives
/// commands does so from the event loop.
class SessionEvents : public QObject {
    Q_OBJECT
  signals:
    /// The number of ranks has changed, or the views of many ranks have.
    void ranksChanged();
    void rankChanged(stopline::RankId rank);
    void focusChanged();
    /// ControlApi::refusalOf() may give another answer for some verb.
    void verbsChanged();
    void operationChanged();
    /// A move or a search has arrived or failed. The text says where, or why.
    void operationFinished(bool ok, const QString& text);
    /// All ranks of the focus have stopped after a command.
    void stopped();
    /// The timeline has grown.
    void timelineChanged();
    /// RecordingApi::timeline() is another object, because of a new job, a branch, an opened file or
    /// another range of loaded events.
    void timelineReplaced();
    /// The point, its frontiers or the stopline have changed.
    void stoplineChanged();
    /// The whole recording has been searched for races.
    void racesChanged();
    /// RaceApi::stopAtNextRace() has found this race, or is on its way to it.
    void raceReached(const stopline::replay::CallRef& call);
    void executionsChanged();
    void historyChanged();
    void breakpointsChanged();
    void outputAdded(stopline::RankId rank, int stream, const QByteArray& bytes);
    void outputCleared();
    void departed(const stopline::replay::Departure& departure);
    void message(stopline::replay::Severity severity, const QString& text, const QString& remedy);
    /// The message with this text is no longer true.
    void messageGone(const QString& text);
    void jobEnded(const QString& summary);

    void frameSelected(stopline::RankId rank, stopline::replay::FrameId frame);
    void checkpointsChanged();
    void originChanged();
    void comparisonChanged();
    void pastValuesChanged();
    void findingsChanged();
    void findingsProgressed(); ///< FindingApi::busy() or percent() may have changed.
};

} // namespace stopline::replay
