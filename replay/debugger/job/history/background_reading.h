#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/model/timeline/background_tasks.h"
#include "replay/protocol/history/history_error.h"

#include <QCoreApplication>

namespace stopline::replay {

/// Runs work that reads a history on another thread. The work must own its data. A HistoryError ends the
/// task.
template <typename T>
Task<T> readInBackground(std::function<T()> work) {
    const auto result = std::make_shared<std::optional<Result<T>>>();
    Future<> ended;
    const auto once = std::make_shared<std::function<T()>>(std::move(work));
    BackgroundTasks::ofProgram().start([once, result = std::weak_ptr(result), done = ended.handler()] {
        // The closure outlives the thread, so it must not keep the folders that the work or its result own.
        const auto keep = [&result](Result<T> value) {
            if (const auto awaited = result.lock()) {
                awaited->emplace(std::move(value));
            }
        };
        try {
            keep(std::exchange(*once, nullptr)());
        } catch (const history::HistoryError& error) {
            keep(failure(QString::fromLocal8Bit(error.what())));
        }
        if (QObject* application = QCoreApplication::instance()) {
            QMetaObject::invokeMethod(
                application, [done] { done(Unit{}); }, Qt::QueuedConnection);
        }
    });
    co_await ended;
    co_return std::move(result->value());
}

} // namespace stopline::replay
