#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// One run of a command. The front end that starts it owns it, and the dispatcher must outlive it. Deleting
/// it abandons the handler, and leaves the session's operations running. Use deleteLater() in its own
/// signals.
class Invocation : public QObject {
    Q_OBJECT
  public:
    Invocation(Dispatcher& dispatcher, const ScriptLine& line, QObject* parent = nullptr);

    /// Checks the arguments and the availability, and runs the handler up to its first wait. A command that
    /// needs no wait has finished on return.
    void start();
    /// Stops the command's work. The command then finishes from the event loop, with ErrorCode::Cancelled.
    void cancel(const QString& why = QStringLiteral("cancelled"));

    [[nodiscard]] bool isFinished() const { return m_finished; }
    [[nodiscard]] const Reply& reply() const { return m_context.reply; }

  signals:
    void progressed(const QString& text);
    /// reply() has partial results.
    void published();
    void finished();

  private:
    void wakeOnChanges();
    void finish(const Status& status);
    void reportSlowGdb(RankId rank);

    Context m_context;
    /// Runs the handler. It is declared after the context, which the frames use when they are destroyed.
    TaskGroup m_handler;
    std::optional<RankId> m_slowRank;
    bool m_finished = false;
};

/// Runs another command inside a handler. Its failure does not end the caller.
Task<Reply> performNested(Context& c, const ScriptLine& line);

} // namespace stopline::app
