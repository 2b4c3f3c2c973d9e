#pragma once

#include "app/dispatch/invocation.h"
#include "replay/session/api/uses.h"

namespace stopline::app {

/// Starts commands for the window, without a time limit. The panels show their effects, so the replies are
/// not used.
class CommandLauncher : public QObject {
  public:
    CommandLauncher(replay::UsesAll session, QObject* parent);

    /// `command` is a verb of the standard commands, in its documented spelling, and its arguments.
    void start(const QString& command);
    [[nodiscard]] QString whyNot(const QString& command);

  private:
    [[nodiscard]] ScriptLine lineOf(const QString& command) const;

    Dispatcher m_dispatcher;
    QObject m_invocations;                         ///< their parent, which is destroyed before the dispatcher
    QHash<QString, QPointer<Invocation>> m_latest; ///< by verb
};

} // namespace stopline::app
