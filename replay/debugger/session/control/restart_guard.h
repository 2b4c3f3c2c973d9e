#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/core/job_scope.h"

namespace stopline::replay {

struct Core;
class CurrentRecording;
class Notices;
class LaunchFiles;
class PastProcesses;
class RankTable;
class RecordSystem;

/// Decides whether the job may be ended in favour of a re-execution, and asks the user where there is one.
/// ControlSystem owns it.
class RestartGuard {
  public:
    RestartGuard(Core& core, RecordSystem& record);

    /// Returns true if a move may re-execute the job without a further question.
    [[nodiscard]] bool allows() const;
    /// Returns true if the user can allow a re-execution that allows() does not.
    [[nodiscard]] bool negotiable() const;
    [[nodiscard]] bool hasCheckpoints() const;
    /// Returns true if the job lives, and the mode lets no move end it.
    [[nodiscard]] bool forbidden() const;
    /// A clause that says why allows() is false.
    [[nodiscard]] QString whyNot() const;
    /// Why a re-execution would not repeat the live job, which no move may then end. It follows "because",
    /// and is empty if there is no such reason.
    [[nodiscard]] QString expectedDeparture() const;
    /// `reason` follows "because". A yes holds until endMove().
    void askForMove(const QString& reason, const std::vector<Target>& targets,
                    const std::function<void(bool)>& then);
    /// The reason of the re-execution that the user has agreed to.
    [[nodiscard]] const QString& agreedReason() const { return m_agreed; }
    void endMove() { m_agreed.clear(); }

    /// Asks before a command that always ends the job. `command` is the subject of a sentence. Without a live
    /// job or a user, the answer is yes and comes at once.
    void askForCommand(const QString& command, const std::function<void(bool)>& then);
    /// Like askForCommand(), for a move to the time before the launch. It also asks in the mode that always
    /// re-executes.
    void askForUnlaunch(const QString& command, const std::function<void(bool)>& then);
    /// Tells why a move restarts the job, and how long that will take.
    void announce(const QString& reason, const std::vector<Target>& targets);

  private:
    [[nodiscard]] bool asks() const;
    void askToEndJob(const QString& command, const std::function<void(bool)>& then);
    [[nodiscard]] TimeNs timeTo(const Cut& cut) const;

    const RankTable& m_ranks;
    const PastProcesses& m_pasts;
    Notices& m_notices;
    const CurrentRecording& m_recording;
    const LaunchFiles& m_launchFiles;
    QString m_agreed;

    struct JobState {
        QString divergence; ///< It describes the divergence of a replay that had all inputs of the live rank.
    };
    PerJob<JobState> m_job;
};

} // namespace stopline::replay
