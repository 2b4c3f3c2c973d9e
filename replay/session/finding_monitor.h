#pragma once

#include "replay/findings/analysis.h"
#include "replay/findings/suppressions.h"

#include <QObject>
#include <QTimer>

namespace stopline::replay {

class ExecutionEvidence;
class RaceFinder;
class ReplayOrder;
class SessionEvents;
class TraceFollower;

/// Keeps the findings of the recording on show, and notices a deadlock while the job runs.
class FindingMonitor : public QObject {
    Q_OBJECT
  public:
    FindingMonitor(SessionEvents& events, ExecutionEvidence& evidence, TraceFollower& follower,
                   RaceFinder& races, const ReplayOrder& order);

    /// While on, it watches for deadlocks and analyses the recording at each stop.
    void setWatching(bool on);
    [[nodiscard]] bool watching() const { return m_watch.isActive(); }
    /// A long recording is analysed only while somebody looks at the findings.
    void setShown(bool shown);
    /// Reads the ranks and analyses everything, in the background.
    void update();
    void cancel();
    [[nodiscard]] bool busy() const { return m_wanted; }
    [[nodiscard]] int percent() const { return m_analysis ? m_analysis->percent() : 0; }
    /// False if the recording has events that the findings do not cover.
    [[nodiscard]] bool upToDate() const;

    [[nodiscard]] const std::vector<Finding>& findings() const { return m_findings; }
    [[nodiscard]] std::size_t suppressed() const { return m_all.size() - m_findings.size(); }
    /// The deadlock that the ranks are in now, or null.
    [[nodiscard]] const Finding* deadlock() const;
    /// Returns what is wrong. With `keep`, the rule also goes into the working directory's file.
    [[nodiscard]] QString suppress(const QString& rule, bool keep);

  signals:
    void changed();
    void progressed();
    void problem(const QString& text);

  private:
    void onTick();
    void searchDeadlock();
    void onRest();
    void request();
    void start();
    void work();
    void publish();

    ExecutionEvidence& m_evidence;
    TraceFollower& m_follower;
    RaceFinder& m_races;
    const ReplayOrder& m_order;

    QTimer m_watch;
    QTimer m_rest;
    QTimer m_slice;
    std::unique_ptr<FindingAnalysis> m_analysis;
    std::uint64_t m_analysing = 0; ///< the number of events when it began
    std::uint64_t m_analysed = 0;
    bool m_wanted = false;
    bool m_reading = false;
    bool m_shown = false;
    bool m_inDeadlock = false;
    std::vector<Finding> m_all;
    std::vector<Finding> m_findings;
    Suppressions m_suppressions; ///< of this session, without those of the file
    QString m_lastProblem;
};

} // namespace stopline::replay
