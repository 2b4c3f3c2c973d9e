#pragma once

#include "app/dispatch/dispatcher.h"
#include "app/dispatch/rank_lists.h"
#include "app/dispatch/reply.h"
#include "gdbmi/base/tasks/callback_task.h"
#include "replay/debugger/session/api/uses.h"

#include <QDeadlineTimer>
#include <QTimer>

namespace stopline::app {

[[nodiscard]] inline Error noAnswerFromGdb() {
    return timeout(QStringLiteral("no answer from gdb"));
}

/// Provides all that a handler works with: the session, its line, its reply, and the ways to wait. An
/// Invocation owns it.
///
/// A handler suspends only in the waits of this class. They resume it from the event loop, so it never runs
/// inside a signal or a callback of the session. Nothing is polled: a condition is tested again only after
/// wake(). The session's events and the RunTracker call that. A handler whose condition reads any other state
/// must name the signal for it with wakeOn().
class Context : public QObject {
    Q_OBJECT
  public:
    using Condition = std::function<bool()>;
    /// Without a value, a wait has no time limit.
    using Limit = std::optional<std::chrono::milliseconds>;

    Context(Dispatcher& owner, ScriptLine given);

    Dispatcher& dispatcher;
    replay::UsesAll session;
    const ScriptLine line;
    Reply reply;

    [[nodiscard]] const DispatchOptions& options() const { return dispatcher.options(); }
    [[nodiscard]] RunTracker& tracker() const { return dispatcher.tracker(); }

    void print(const QString& text) { reply.text << text; }
    /// Prints "[3] text".
    void print(RankId rank, const QString& text);
    /// Lets the front end show the reply so far, which from then on may only grow.
    void publish() { emit published(); }
    /// An empty text withdraws the last report.
    void progress(const QString& text) { emit progressed(text); }
    /// Sends the text to the user at once. It is no part of the reply.
    void warn(const QString& text) const;
    /// Hides addresses, unless the output is verbose or interactive.
    [[nodiscard]] QString tidy(QString text) const;
    /// Does nothing without a window.
    void showPanel(const QString& name, const QString& text = {}, const QVector<RankId>& ranks = {}) const;
    /// Stops work that would go on without the handler. It is not called when a wait times out.
    void onCancel(std::function<void()> stop) { m_onCancel = std::move(stop); }

    /// Each wait has this limit anew.
    [[nodiscard]] Limit limit() const { return line.within ? line.within : options().wait; }
    /// Returns the error "not so after 60 s", with the operation that is under way.
    [[nodiscard]] Error timedOut() const;

    /// Schedules a test of the present wait's condition in the event loop.
    void wake();
    template <typename Sender, typename Signal>
    void wakeOn(const Sender* sender, Signal signal) {
        connect(sender, signal, this, &Context::wake);
    }

    /// These end the command when the limit is reached, with timedOut() or the given error.
    Task<> until(Condition condition);
    Task<> until(Condition condition, Error late);
    /// Goes on after `most` in any case, and gives whether the condition holds. The time begins again when
    /// the user has answered a question.
    Task<bool> untilAtMost(Condition condition, Limit most);
    Task<> sleep(std::chrono::milliseconds duration);

    /// Runs a request to the session in `group`. Its result goes to `place`, and wakes the handler.
    template <typename T>
    void start(TaskGroup& group, Task<T> request, std::optional<Result<T>>& place) {
        group.start(std::move(request), [this, &place](Result<T> result) {
            place.emplace(std::move(result));
            wake();
        });
    }
    /// Gives the result of a request to the session. Reaching the limit ends the command with `late`, or with
    /// timedOut() if that is empty.
    template <typename T>
    Task<Result<T>> resultOf(Task<T> request, std::optional<Error> late) {
        std::optional<Result<T>> result;
        TaskGroup group;
        start(group, std::move(request), result);
        const bool answered = co_await untilAtMost([&] { return result.has_value(); }, limit());
        if (!answered) {
            co_return late ? *late : timedOut();
        }
        co_return Result<Result<T>>(std::move(*result));
    }
    /// Works as resultOf() does, for a request that gdb answers.
    template <typename T>
    Task<Result<T>> tryAsk(Task<T> request) {
        return resultOf(std::move(request), noAnswerFromGdb());
    }
    /// Works as tryAsk() does, but an error in the answer ends the command.
    template <typename T>
    Task<T> ask(Task<T> request) {
        Result<T> result = co_await tryAsk(std::move(request));
        co_return std::move(result);
    }
    /// Gives the value of a request that gdb does not answer. An error or the limit ends the command.
    template <typename T>
    Task<T> complete(Task<T> request) {
        Result<T> result = co_await resultOf(std::move(request), std::nullopt);
        co_return std::move(result);
    }

  signals:
    void progressed(const QString& text);
    void published();

  private:
    friend class Invocation;
    /// Makes the present wait and all later ones fail with `error`.
    void cancel(const Error& error);
    /// Completes from the event loop, after wake() or at the deadline.
    Future<> nextWake(QDeadlineTimer deadline);
    void resume();
    [[nodiscard]] bool isWaiting() const { return static_cast<bool>(m_resume); }

    std::function<void()> m_onCancel;
    std::optional<Error> m_cancellation;
    /// Completes the future of nextWake(). It is empty while the handler executes.
    std::function<void()> m_resume;
    QTimer m_timer;
    /// The timer runs for wake(), and not for a deadline.
    bool m_woken = false;
};

} // namespace stopline::app
