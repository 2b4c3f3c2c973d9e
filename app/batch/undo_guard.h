#pragma once

#include "app/dispatch/dispatcher.h"

#include <QObject>

namespace stopline::app {

/// A refused move leaves no entry in the history, so a script that undoes it would undo `run` instead. That
/// ends the live job, and a script has no user to ask.
class UndoGuard : public QObject {
  public:
    explicit UndoGuard(Dispatcher& dispatcher);

    void noteFailure(const ScriptLine& line);
    /// Empty unless the line is such an `undo`.
    [[nodiscard]] QString whyNot(const ScriptLine& line) const;

  private:
    replay::UsesAll m_session;
    QString m_refusedMove; ///< the verb; empty if none has failed since the history last changed
};

} // namespace stopline::app
