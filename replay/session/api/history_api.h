#pragma once

#include "replay/session/api/interface.h"
#include "replay/session/api/session_types.h"

namespace stopline::replay {

/// The commands that can be undone and redone, and the numbered stops.
class HistoryApi : public Interface {
  public:
    /// Oldest first, without those that were undone.
    [[nodiscard]] virtual QVector<HistoryEntry> entries() const = 0;
    [[nodiscard]] virtual std::optional<HistoryEntry> nextUndo() const = 0;
    [[nodiscard]] virtual std::optional<HistoryEntry> nextRedo() const = 0;
    [[nodiscard]] virtual const QVector<StopSummary>& stops() const = 0;
};

} // namespace stopline::replay
