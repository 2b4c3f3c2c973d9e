#pragma once

#include "gdbmi/base/tasks/task.h"

#include <QDeadlineTimer>
#include <QTimer>

#include <functional>

namespace stopline::app {

/// Holds a suspended handler until its condition is true or its time is up. It checks from the event loop,
/// so a handler never runs inside a signal or callback of the session.
class Waiter : public QObject {
  public:
    using Condition = std::function<bool()>;
    using Limit = std::optional<std::chrono::milliseconds>;

    /// `co_await` gives false if the time ran out. With `error`, that ends the command instead.
    class [[nodiscard]] Wait {
      public:
        Wait(Waiter& waiter, Condition condition, Limit limit, std::function<Error()> error = {});
        [[nodiscard]] bool await_ready() const { return false; }
        void await_suspend(std::coroutine_handle<> task);
        // NOLINTNEXTLINE(modernize-use-nodiscard): most waits have no time limit
        bool await_resume() const { return m_met; }

      private:
        friend class Waiter;
        Waiter& m_waiter;
        Condition m_condition;
        Limit m_limit;
        std::function<Error()> m_error;
        std::coroutine_handle<> m_task;
        bool m_met = false;
    };

    /// `paused` restarts the time limit for as long as it returns true.
    explicit Waiter(Condition paused);
    /// `due` is called whenever advance() should be.
    void setDriver(const std::function<void()>& due);
    /// Has the condition checked soon. Without that, it is checked 50 times a second.
    void wake();
    template <typename Sender, typename Signal>
    void wakeOn(const Sender* sender, Signal signal) {
        connect(sender, signal, this, &Waiter::wake);
    }
    /// Resumes the handler for as long as its waits are over and `failure` is empty.
    void advance(std::optional<Error>& failure);
    /// Forgets the handler, which is about to be destroyed.
    void stop();

  private:
    void restartDeadline();

    Condition m_paused;
    Wait* m_wait = nullptr; ///< lives in the handler's frame
    QDeadlineTimer m_deadline;
    QTimer m_timer;
};

} // namespace stopline::app
