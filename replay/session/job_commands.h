#pragma once

#include <QObject>

namespace stopline::replay {

class CommandTracker;
class ExecutionOutcome;
class JobControl;
class Notices;
class RankTable;
class RecordingSetup;
class ReplayOrder;
class RewindControl;
class RewindOperation;
class VerbRules;

/// Run, Restart, Replay run and Kill.
class JobCommands : public QObject {
    Q_OBJECT
  public:
    JobCommands(RankTable& ranks, RewindControl& rewind, Notices& notices, ReplayOrder& order,
                ExecutionOutcome& outcome, CommandTracker& tracker, RecordingSetup& setup,
                JobControl& jobControl, const VerbRules& rules, RewindOperation& operation);

    void run();
    void restart();
    void replay();
    void kill();

  signals:
    void killing();

  private:
    void startFresh();

    RankTable& m_ranks;
    RewindControl& m_rewind;
    Notices& m_notices;
    ReplayOrder& m_order;
    ExecutionOutcome& m_outcome;
    CommandTracker& m_tracker;
    RecordingSetup& m_setup;
    JobControl& m_jobControl;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
};

} // namespace stopline::replay
