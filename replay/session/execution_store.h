#pragma once

#include "replay/job/launch_spec.h"
#include "replay/job/rank_view.h"
#include "replay/recording/recording.h"
#include "replay/session/command_history.h"
#include "replay/session/program_io.h"
#include "replay/session/recorded_values.h"
#include "replay/session/session_types.h"
#include "replay/timeline/timeline.h"

#include <QString>
#include <QVector>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace stopline::replay {

class CurrentRecording;
class SessionEvents;
class SourceLocator;

/// The message that the user chose for a racing receive or probe.
struct ChosenMessage {
    RankId receiver{-1};
    EventIndex event{0}; ///< begin of the receive or probe
    RankId sender{-1};
    EventIndex send{0};
    MaybeCall insteadOf{}; ///< the send that it matched originally
    friend bool operator==(const ChosenMessage&, const ChosenMessage&) = default;
};

struct ExecutionHead {
    int number = 1;
    int from = 0; ///< the execution that it branched from
    QString text;
    std::optional<ChosenMessage> chosen;
    QString end;     ///< how its ranks ended by themselves; empty if they did not
    QString outcome; ///< set once it is kept or killed; otherwise the ranks tell
};

struct KeptExecution {
    ExecutionHead head;
    std::vector<Command> commands;
    std::unique_ptr<Recording> recording;
    LaunchSpec spec;
    ProgramIo::Saved io;
    RecordedValues values;
    std::map<int, QString> programs; ///< by rank
    std::vector<RankView> views;     ///< empty if unknown
    bool part = false;               ///< only the beginning of another execution, up to a gap in the trace
};

/// Numbers the executions and keeps those that are not on show.
class ExecutionStore {

  public:
    ExecutionStore(SessionEvents& events, const CurrentRecording& recording, const SourceLocator& sources);

    [[nodiscard]] const ExecutionHead& shown() const { return m_execution; }
    void setShown(ExecutionHead head) { m_execution = std::move(head); }
    void setEnd(const QString& end) { m_execution.end = end; }
    void setOutcome(const QString& outcome) { m_execution.outcome = outcome; }
    /// Starts a new execution that branches from the one on show.
    void branch(const QString& text, const std::optional<ChosenMessage>& chosen);
    int newNumber() { return ++m_executionsSoFar; }
    /// "held for the message from rank 2, event 7", where this execution was made by choosing that for this
    /// receive or probe.
    [[nodiscard]] QString heldText(RankId rank, EventIndex event) const;
    [[nodiscard]] QString heldFor(CallRef call) const;

    /// May drop older executions, or this one if it is a part.
    void keep(KeptExecution execution);
    /// Null if that execution is not kept.
    [[nodiscard]] const KeptExecution* find(int number) const;
    /// The kept execution that this choice made from the one on show, or null.
    [[nodiscard]] const KeptExecution* madeBy(const ChosenMessage& chosen) const;
    /// Removes an execution, which must be kept.
    KeptExecution take(int number);
    void clear();
    /// All executions, by number.
    [[nodiscard]] QVector<ExecutionSummary> list(const QString& shownOutcome) const;
    [[nodiscard]] QVector<ExecutionDifference> differences(int number) const;

  private:
    /// Drops parts before whole executions, oldest first.
    void dropTooMany();

    SessionEvents& m_events;
    const CurrentRecording& m_recording;
    const SourceLocator& m_sources;

    std::deque<KeptExecution> m_keptExecutions; ///< oldest first
    ExecutionHead m_execution;
    int m_executionsSoFar = 1;
};

} // namespace stopline::replay
