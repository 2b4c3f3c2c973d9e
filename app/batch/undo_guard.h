#pragma once

#include "app/dispatch/dispatcher.h"

#include <QObject>

namespace stopline::app {

/// Refuses an `undo` that follows a refused move. A refused move leaves no entry in the history, so a script
/// that undoes it would undo `run` instead. That ends the live job, and a script has no user to ask. The
/// dispatcher owns it; see Dispatcher::state().
class UndoGuard : public QObject {
  public:
    explicit UndoGuard(Dispatcher& dispatcher);

    void noteFailure(const ScriptLine& line);
    /// The result is empty unless the line is such an `undo`.
    [[nodiscard]] QString whyNot(const ScriptLine& line) const;

  private:
    replay::UsesAll m_session;
    /// The verb of the refused move. It is empty if none has failed since the history last changed.
    QString m_refusedMove;
};

} // namespace stopline::app
