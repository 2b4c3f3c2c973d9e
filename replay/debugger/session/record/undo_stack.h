#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/api/undo_api.h"
#include "replay/model/timeline/timeline.h"

#include <QVector>

#include <map>
#include <optional>
#include <vector>

namespace stopline::replay {

struct Core;
class SessionEvents;

/// A command, with what is needed to undo it.
struct Command {
    HistoryEntry shown;
    std::vector<Target> before;
    std::map<int, int> hits; ///< These were the breakpoints' hit counts before the command, by id.
    int execution = 0;       ///< `before` belongs to this execution. 0 means the one on show.
    bool stood = true;       ///< There was a job to bring back.
    bool isForSpan = false;  ///< The ranks have moved only because a search needed another span of a history.
};

/// Holds the undo and redo stacks, and the numbered stops. RecordSystem owns it.
class UndoStack final : public UndoApi {

  public:
    explicit UndoStack(Core& core);

    [[nodiscard]] const std::vector<Command>& done() const { return m_commands; }
    [[nodiscard]] const std::vector<Command>& undone() const { return m_redoList; }
    [[nodiscard]] QVector<HistoryEntry> entries() const override;
    [[nodiscard]] std::optional<HistoryEntry> nextUndo() const override;
    [[nodiscard]] std::optional<HistoryEntry> nextRedo() const override;

    /// Adds a command that is under way and clears the redo stack.
    void begin(Command command);
    /// Records where the command under way has stopped, if there is one.
    void finish(const Cut& places);
    /// Ends the command under way without a result.
    void close() { m_open = false; }
    void setLastResult(const Cut& places);
    /// Sets Command::isForSpan of the last command.
    void markForSpan() { m_commands.back().isForSpan = true; }
    /// From this position on, each command for a span becomes a part of the command after it.
    void joinSpanMoves(std::size_t first);
    /// Moves the last command to the redo stack, where it leads back to `present`. Returns it as it was.
    Command undo(const Command& present);
    Command redo(const Command& present);
    void restore(std::vector<Command> commands, std::vector<Command> redoList);

    [[nodiscard]] const QVector<StopSummary>& stops() const override { return m_stopList; }
    void addStop(Cut places, QVector<StopWhy> why);

    // These emit nothing: the caller announces the change once all parts are consistent.
    void clearCommands();
    void clear();
    /// The job turned out to have another size. Keeps only the command under way, which started it.
    void restartWith(std::size_t ranks);
    /// Adds spawned ranks to all entries as not started.
    void growTo(std::size_t all);

  private:
    Command transfer(std::vector<Command>& from, std::vector<Command>& to, const Command& present);

    SessionEvents& m_events;

    std::vector<Command> m_commands;
    std::vector<Command> m_redoList;
    bool m_open = false; ///< The ranks of the last command have not all stopped.
    QVector<StopSummary> m_stopList;
};

} // namespace stopline::replay
