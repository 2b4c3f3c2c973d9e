#pragma once

#include "app/dispatch/dispatcher.h"
#include "app/dispatch/pending.h"
#include "app/dispatch/rank_lists.h"
#include "app/dispatch/reply.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

[[nodiscard]] inline Error noAnswerFromGdb() {
    return timeout(QStringLiteral("no answer from gdb"));
}

/// All that a handler works with: the session, its line, its reply, and the ways to wait.
class Context : public QObject {
    Q_OBJECT
  public:
    Context(Dispatcher& owner, ScriptLine given);

    Dispatcher& dispatcher;
    replay::UsesAll session;
    const ScriptLine line;
    Reply reply;
    Waiter waiter;

    [[nodiscard]] const DispatchOptions& options() const { return dispatcher.options(); }
    [[nodiscard]] RunTracker& tracker() const { return dispatcher.tracker(); }

    void print(const QString& text) { reply.text << text; }
    /// "[3] text"
    void print(RankId rank, const QString& text);
    /// Lets the front end show the reply so far, which from then on may only grow.
    void publish() { emit published(); }
    /// An empty text withdraws the last report.
    void progress(const QString& text) { emit progressed(text); }
    /// Goes to the user at once, and is no part of the reply.
    void warn(const QString& text) const;
    /// Hides addresses, unless the output is verbose or interactive.
    [[nodiscard]] QString tidy(QString text) const;
    /// Does nothing without a window.
    void showPanel(const QString& name, const QString& text = {}, const QVector<RankId>& ranks = {}) const;
    /// Stops work that would go on without the handler. It is not called when a wait times out.
    void onCancel(std::function<void()> stop) { m_onCancel = std::move(stop); }

    /// Each wait has this limit anew.
    [[nodiscard]] Waiter::Limit limit() const { return line.within ? line.within : options().wait; }
    /// "not so after 60 s", with the operation that is under way.
    [[nodiscard]] Error timedOut() const;
    /// These end the command when the limit is reached, with timedOut() or the given error.
    Waiter::Wait until(Waiter::Condition condition);
    Waiter::Wait until(Waiter::Condition condition, const Error& late);
    /// Goes on after `most` in any case, and gives whether the condition holds.
    Waiter::Wait untilAtMost(Waiter::Condition condition, Waiter::Limit most);
    Waiter::Wait sleep(std::chrono::milliseconds duration);

    /// Calls `request` with a callback, and gives the answer. An error in it ends the command.
    template <typename T, typename Request>
    Task<T> ask(Request request) {
        const Pending<T> answer(waiter);
        request(answer);
        co_await until([&] { return answer.ready(); }, noAnswerFromGdb());
        co_return answer.result();
    }

  signals:
    void progressed(const QString& text);
    void published();

  private:
    friend class Invocation;
    std::function<void()> m_onCancel;
};

} // namespace stopline::app
