#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Waits for work that can take long and asks no gdb. A user sees the progress, and can cancel.
template <typename T>
Task<T> awaitReading(Context& c, QString progress, Task<T> task) {
    std::optional<Result<T>> result;
    TaskGroup group;
    c.start(group, std::move(task), result);
    c.progress(progress);
    const Context::Condition isOver = [&result] { return result.has_value(); };
    const Context::Limit limit = c.options().interactive ? c.line.within : c.limit();
    const bool over = co_await c.untilAtMost(isOver, limit);
    c.progress({});
    if (!over) {
        co_return c.timedOut();
    }
    co_return std::move(result).value();
}

} // namespace stopline::app
