// The coroutine type of command handlers, of searches, and of the steps that they share.
//
// An error ends the whole command, however deeply it is nested. `co_return error` does that, and so does
// `co_await result` if the Result holds an error.
//
// A cancelled command is not resumed either.
//
// In both cases its frames are destroyed, so cleanup belongs in destructors and scope guards.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <coroutine>
#include <exception>

namespace stopline {

class TaskRun;

/// The links from a task's frame to the rest of its command.
struct TaskLinks {
    std::coroutine_handle<> caller;          ///< It is null for the handler itself.
    std::optional<Error>* failure = nullptr; ///< All tasks of a command share it.
    TaskRun* run = nullptr;                  ///< It is null outside a TaskGroup.
};

/// Owns the frame of a coroutine, and destroys it in its destructor. The coroutine does not run until it is
/// awaited or started, so its reference parameters must live until it ends.
template <typename T = Unit>
class [[nodiscard]] Task {
  public:
    struct promise_type : TaskLinks {
        struct Return {
            [[nodiscard]] bool await_ready() const noexcept { return false; }
            [[nodiscard]] std::coroutine_handle<>
            await_suspend(std::coroutine_handle<promise_type> self) const noexcept {
                const TaskLinks& links = self.promise();
                return links.caller && !*links.failure ? links.caller : std::noop_coroutine();
            }
            void await_resume() const noexcept {}
        };

        Task get_return_object() { return Task(std::coroutine_handle<promise_type>::from_promise(*this)); }
        std::suspend_always initial_suspend() noexcept { return {}; }
        Return final_suspend() noexcept { return {}; }
        void unhandled_exception() { std::terminate(); }
        void return_value(Result<T> result) {
            if (result) {
                value = std::move(result.value());
            } else {
                *failure = result.error();
            }
        }

        std::optional<T> value;
    };

    Task(Task&& other) noexcept : m_handle(std::exchange(other.m_handle, {})) {}
    Task& operator=(Task&&) = delete;
    ~Task() {
        if (m_handle) {
            m_handle.destroy();
        }
    }

    /// Runs a handler up to its first wait.
    void start(std::optional<Error>& failure, TaskRun* run = nullptr) {
        m_handle.promise().run = run;
        m_handle.promise().failure = &failure;
        m_handle.resume();
    }
    [[nodiscard]] bool done() const { return m_handle.done(); }

    [[nodiscard]] bool await_ready() const { return false; }
    template <typename Promise>
    std::coroutine_handle<> await_suspend(std::coroutine_handle<Promise> caller) {
        m_handle.promise().caller = caller;
        m_handle.promise().failure = caller.promise().failure;
        m_handle.promise().run = caller.promise().run;
        return m_handle;
    }
    T await_resume() { return std::move(*m_handle.promise().value); }

  private:
    explicit Task(std::coroutine_handle<promise_type> handle) : m_handle(handle) {}

    std::coroutine_handle<promise_type> m_handle;
};

template <typename T>
class ResultAwaiter {
  public:
    explicit ResultAwaiter(Result<T> result) : m_result(std::move(result)) {}
    [[nodiscard]] bool await_ready() const { return m_result.ok(); }
    template <typename Promise>
    void await_suspend(std::coroutine_handle<Promise> task) const {
        *task.promise().failure = m_result.error();
    }
    T await_resume() { return std::move(m_result.value()); }

  private:
    Result<T> m_result;
};

/// Gives the value, or ends the command with the error.
template <typename T>
ResultAwaiter<T> operator co_await(const Result<T>& result) {
    return ResultAwaiter<T>(result);
}

[[nodiscard]] inline Error failure(const QString& why) {
    return {ErrorCode::Unavailable, why};
}
[[nodiscard]] inline Error timeout(const QString& why) {
    return {ErrorCode::TimedOut, why};
}
/// For functions that return the reason for a failure, or an empty text.
[[nodiscard]] inline Status failureIfAny(const QString& why) {
    return why.isEmpty() ? Status(Unit{}) : failure(why);
}

} // namespace stopline
