// The border between tasks and code that answers by callback, such as a gdb session or an agent's link.
#pragma once

#include "gdbmi/base/tasks/task_group.h"

namespace stopline {

/// Receives the result of a request. It is called at most once.
template <typename T>
using ResultHandler = std::function<void(Result<T>)>;

/// A task that calls `request` when it is awaited, and ends with the result that the callback gets. It fails
/// if the callback is destroyed without a call. Destroying the task does not withdraw the request.
template <typename T>
Task<T> fromCallback(std::function<void(const ResultHandler<T>&)> request) {
    Future<Result<T>> answer;
    request(answer.handler());
    Result<T> result = co_await answer;
    co_return std::move(result);
}

} // namespace stopline
