#pragma once

#include <QByteArray>
#include <QObject>
#include <QString>

#include "replay/debugger/session/api/session_types.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

/// The notifications that a session sends to its front ends. It has no state. Session repeats and documents
/// the signals up to jobEnded().
class SessionEvents : public QObject {
    Q_OBJECT
  signals:
    void ranksChanged();
    void rankChanged(stopline::RankId rank);
    void focusChanged();
    void verbsChanged();
    void operationChanged();
    void operationFinished(bool ok, const QString& text);
    void stopped();
    void timelineChanged();
    void timelineReplaced();
    void stoplineChanged();
    void racesChanged();
    void raceReached(const stopline::replay::CallRef& call);
    void executionsChanged();
    void historyChanged();
    void breakpointsChanged();
    void outputAdded(stopline::RankId rank, int stream, const QByteArray& bytes);
    void outputCleared();
    void departed(const stopline::replay::Departure& departure);
    void message(stopline::replay::Severity severity, const QString& text, const QString& remedy);
    void messageGone(const QString& text);
    void jobEnded(const QString& summary);

    void frameSelected(stopline::RankId rank, stopline::replay::FrameId frame);
    void checkpointsChanged();
    void originChanged();
    void comparisonChanged();
    void pastValuesChanged();
    void findingsChanged();
    void findingsProgressed(); ///< FindingApi::busy() or percent() may differ
};

} // namespace stopline::replay
