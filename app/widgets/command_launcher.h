#pragma once

#include "app/dispatch/invocation.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

class DiscardGuard;

/// Starts commands for the window, without a time limit. The panels show their effects, so the replies are
/// not used. A command that discards a past waits for the consent of the user. Actions creates it, and its Qt
/// parent owns it.
class CommandLauncher : public QObject {
    Q_OBJECT
  public:
    CommandLauncher(replay::UsesAll session, const std::shared_ptr<FrontEndState>& frontEnd,
                    DiscardGuard* guard, QObject* parent);

    [[nodiscard]] DiscardGuard* guard() const { return m_guard; }

    /// `command` is a verb of the standard commands, in its documented spelling, and its arguments.
    void start(const QString& command);
    /// Use it for arguments that may contain blanks or quotes, such as file names.
    void start(const QString& verb, const QStringList& words);
    [[nodiscard]] QString whyNot(const QString& command);
    /// Returns true if a command with this verb has started and not yet replied.
    [[nodiscard]] bool isAtWork(const QString& verb) const;

    /// Returns the latest report of a command that is still at work. The result is empty if there is none.
    [[nodiscard]] const QString& progress() const { return m_progress; }
    /// Cancels the session's operation, or else the command that reports progress.
    void cancel();

  signals:
    void progressChanged();
    void replied(const QString& verb, const stopline::app::Reply& reply);

  private:
    [[nodiscard]] ScriptLine lineOf(const QString& command) const;
    void launch(const ScriptLine& line);
    void invoke(const ScriptLine& line);
    void report(Invocation* invocation, const QString& text);

    Dispatcher m_dispatcher;
    DiscardGuard* m_guard;
    QString m_progress;
    QPointer<Invocation> m_reporting;
    QObject m_invocations; ///< The parent of the invocations. It is destroyed before the dispatcher.
    QHash<QString, QPointer<Invocation>> m_latest; ///< It is indexed by verb.
};

} // namespace stopline::app
