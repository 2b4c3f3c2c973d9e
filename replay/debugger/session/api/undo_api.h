#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// The commands that can be undone and redone, and the numbered stops.
class UndoApi : public Interface {
  public:
    /// The oldest command is first. Those that were undone are left out.
    [[nodiscard]] virtual QVector<HistoryEntry> entries() const = 0;
    [[nodiscard]] virtual std::optional<HistoryEntry> nextUndo() const = 0;
    [[nodiscard]] virtual std::optional<HistoryEntry> nextRedo() const = 0;
    [[nodiscard]] virtual const QVector<StopSummary>& stops() const = 0;
};

} // namespace stopline::replay
