// Runs tasks that wait for callbacks on the main thread, and cancels them.
#pragma once

#include "gdbmi/base/tasks/task.h"

#include <functional>
#include <memory>
#include <vector>

namespace stopline {

/// Runs one task of a TaskGroup, with the tasks that it awaits. The group owns it, and a Future refers to it
/// weakly.
class TaskRun : public std::enable_shared_from_this<TaskRun> {
  public:
    explicit TaskRun(Task<> task, std::function<void(const Status&)> done)
        : m_task(std::move(task)), m_done(std::move(done)) {}

    void start();
    void resume(std::coroutine_handle<> waiting);
    void fail(const Error& error);
    void cancel();
    [[nodiscard]] bool isOver() const { return !m_done; }

  private:
    void step(const std::function<void()>& action);

    std::optional<Error> m_failure;
    std::optional<Task<>> m_task;
    std::function<void(const Status&)> m_done;
    bool m_executing = false;
};

/// Owns running tasks. Its destruction cancels them.
class TaskGroup {
  public:
    TaskGroup() = default;
    ~TaskGroup() { cancel(); }
    TaskGroup(const TaskGroup&) = delete;
    TaskGroup& operator=(const TaskGroup&) = delete;

    /// Runs the task up to its first wait. `done` gets its Result unless it is cancelled, possibly at once.
    template <typename T, typename Handler>
    void start(Task<T> task, const Handler& done) {
        const auto value = std::make_shared<std::optional<T>>();
        add(store(std::move(task), value), [value, done](const Status& status) {
            done(status ? Result<T>(std::move(**value)) : Result<T>(status.error()));
        });
    }
    /// Destroys the tasks. One that is executing goes on up to its next wait.
    void cancel();
    [[nodiscard]] bool active() const;

  private:
    template <typename T>
    static Task<> store(Task<T> task, std::shared_ptr<std::optional<T>> place) {
        T value = co_await task;
        place->emplace(std::move(value));
        co_return Unit{};
    }
    void add(Task<> task, std::function<void(const Status&)> done);

    std::vector<std::shared_ptr<TaskRun>> m_runs;
};

/// The part of a Future that does not depend on its type.
class FutureState {
  public:
    /// Returns false if the task can go on at once.
    bool suspend(TaskRun* run, std::coroutine_handle<> task);
    void complete();
    [[nodiscard]] bool isAwaited() const;
    /// The handlers share the result. If the last one is destroyed without a call, the task fails.
    [[nodiscard]] static std::shared_ptr<void> guard(const std::shared_ptr<FutureState>& state);

  private:
    void abandon();

    std::weak_ptr<TaskRun> m_run;
    std::coroutine_handle<> m_task;
    bool m_complete = false;
    bool m_abandoned = false;
};

/// The argument of a callback, which a task of a TaskGroup can await once.
template <typename T = Unit>
class [[nodiscard]] Future {
  public:
    /// Take it once, and copy it as needed. Only its first call counts, and none after a cancellation.
    [[nodiscard]] auto handler() const {
        return [state = m_state, guard = FutureState::guard(m_state)](auto&&... value) {
            if (!state->value) {
                state->value.emplace(std::forward<decltype(value)>(value)...);
                state->complete();
            }
        };
    }
    [[nodiscard]] bool isAwaited() const { return m_state->isAwaited(); }

    [[nodiscard]] bool await_ready() const { return false; }
    template <typename Promise>
    [[nodiscard]] bool await_suspend(std::coroutine_handle<Promise> task) const {
        return m_state->suspend(task.promise().run, task);
    }
    T await_resume() { return std::move(*m_state->value); }

  private:
    struct State : FutureState {
        std::optional<T> value;
    };
    std::shared_ptr<State> m_state = std::make_shared<State>();
};

/// Lets the event loop run.
Future<> nextTurn();

/// Takes the tasks and runs them side by side. The results are in their order. An error ends only its own
/// task.
template <typename T>
Task<std::vector<Result<T>>> allOf(std::vector<Task<T>>& tasks) {
    std::vector<Future<Result<T>>> futures(tasks.size());
    TaskGroup group;
    for (std::size_t i = 0; i < tasks.size(); ++i) {
        group.start(std::move(tasks[i]), futures[i].handler());
    }
    std::vector<Result<T>> results;
    for (Future<Result<T>>& future : futures) {
        Result<T> result = co_await future;
        results.push_back(std::move(result));
    }
    co_return std::move(results);
}

/// Like allOf(), for tasks without results. When all have ended, it fails with the first error.
Task<> runAll(std::vector<Task<>>& tasks);

/// Gives the task's error to the caller, instead of ending that too.
template <typename T>
Task<Result<T>> attempt(Task<T> task) {
    Future<Result<T>> future;
    TaskGroup group;
    group.start(std::move(task), future.handler());
    Result<T> result = co_await future;
    co_return Result<Result<T>>(std::move(result));
}

/// A task that already has its result.
template <typename T>
Task<T> finishedTask(T value) {
    co_return std::move(value);
}

} // namespace stopline
