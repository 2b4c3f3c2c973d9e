#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/record/execution_state.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/model/recording/recording.h"
#include "replay/model/timeline/timeline.h"

#include <QString>
#include <QVector>

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class DepartureMonitor;
class ProgramIo;
class SessionEvents;
class SourceLocator;

/// An execution that is not on show. ExecutionStore owns it.
struct KeptExecution : ExecutionState {
    std::unique_ptr<Recording> recording;
    std::vector<Command> commands;
    std::vector<RankView> views; ///< It is empty if the views are unknown.
    bool part = false; ///< This is only the beginning of another execution, up to a gap in the trace.
};

/// Numbers the executions and keeps those that are not on show. RecordSystem owns it.
class ExecutionStore {

  public:
    ExecutionStore(Core& core, CurrentRecording& recording, const SourceLocator& sources, const ProgramIo& io,
                   const DepartureMonitor& departures);

    [[nodiscard]] const ExecutionHead& shown() const { return m_execution; }
    void setEnd(const QString& end) { m_execution.end = end; }
    void setOutcome(const QString& outcome) { m_execution.outcome = outcome; }
    /// Starts a new execution that branches from the one on show.
    void branch(const QString& text, const std::optional<ChosenMessage>& chosen);
    int newNumber() { return ++m_executionsSoFar; }
    /// Returns a text such as "held for the message from rank 2, event 7", if this execution was made by
    /// choosing that message for this receive or probe.
    [[nodiscard]] QString heldText(RankId rank, EventIndex event) const;

    /// A copy of the execution on show, without its recording, commands and views.
    [[nodiscard]] KeptExecution snapshot() const;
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
    const ProgramIo& m_io;
    const DepartureMonitor& m_departures;
    ExecutionHead& m_execution; ///< It belongs to the execution on show.

    std::deque<KeptExecution> m_keptExecutions; ///< The oldest is first.
    int m_executionsSoFar = 1;
};

} // namespace stopline::replay
