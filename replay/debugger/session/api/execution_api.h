#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// The executions of the session, and how the one on show compares with its recording.
class ExecutionApi : public Interface {
  public:
    /// They are ordered by number. The one on show is always among them.
    [[nodiscard]] virtual QVector<ExecutionSummary> executions() const = 0;
    /// Compares a kept execution with the one on show, rank by rank. The list is empty if that execution is
    /// not kept.
    [[nodiscard]] virtual QVector<ExecutionDifference> differences(int number) const = 0;
    [[nodiscard]] virtual ReplayComparison comparison() const = 0;
    [[nodiscard]] virtual std::optional<Departure> departure() const = 0;
};

} // namespace stopline::replay
