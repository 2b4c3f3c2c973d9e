#pragma once

#include <QObject>

namespace stopline::replay {

class CommandTracker;
struct Core;
class ExecutionOutcome;
class JobControl;
class JobSystem;
class Notices;
class RankTable;
class RecordSystem;
class RecordingSetup;
class ReplayOrder;
class RewindControl;
class RewindOperation;
class StopSystem;
class VerbRules;

/// Carries out Run, Restart, Replay run and Kill. ControlSystem owns it.
class JobCommands : public QObject {
    Q_OBJECT
  public:
    JobCommands(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs, const VerbRules& rules,
                RewindOperation& operation);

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
