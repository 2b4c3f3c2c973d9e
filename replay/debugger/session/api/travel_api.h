#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// Moves within the recording, and the history of commands. SessionEvents::operationFinished() ends each
/// move.
class TravelApi : public Interface {
  public:
    /// Goes to the stopline.
    virtual void go() = 0;
    /// Takes each rank that has a place in `places` there. The others stay exactly where they are.
    virtual void bring(const std::vector<std::optional<Place>>& places) = 0;
    /// Moves only the point's rank to the point.
    virtual void goAlone() = 0;
    [[nodiscard]] virtual QString whyNotAlone() const = 0;
    /// Takes each rank that may differ from the live run to its nearest exact place.
    virtual void goExact() = 0;
    [[nodiscard]] virtual QString whyNotExact() const = 0;
    /// Returns all ranks to their live processes.
    virtual void present() = 0;
    virtual void rollback() = 0;
    virtual void forward() = 0;
    virtual void undo() = 0;
    virtual void redo() = 0;
    /// Ends the job and shows a kept execution.
    virtual void showExecution(int number) = 0;

    [[nodiscard]] virtual std::optional<Cut> undoTarget() const = 0;
    [[nodiscard]] virtual std::optional<Cut> rollbackTarget() const = 0;
};

} // namespace stopline::replay
