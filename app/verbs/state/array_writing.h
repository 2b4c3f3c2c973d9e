#pragma once

#include "app/array_files/array_export.h"
#include "app/dispatch/context.h"

#include <QFileInfo>

#include <atomic>
#include <thread>

namespace stopline::app {

/// Writes Arrays or a WholeArray on a thread, so that a large export can be cancelled.
template <typename Data>
Task<> exportArray(Context& c, ArrayExport file, Data data) {
    if (file.format == ArrayExport::Format::None) {
        co_return Unit{};
    }
    std::atomic<int> percent = 0;
    std::atomic<bool> done = false;
    Result<QString> result = QString();
    const auto wake = [&c] { QMetaObject::invokeMethod(&c, &Context::wake, Qt::QueuedConnection); };
    const std::jthread writer([&](const std::stop_token& stop) {
        result = file.write(data, [&](int written) {
            if (percent.exchange(written) != written) {
                wake();
            }
            return !stop.stop_requested();
        });
        done = true;
        wake();
    });
    const auto finished = [&] {
        c.progress(QStringLiteral("Writing %1: %2%").arg(file.path, QString::number(percent)));
        return done.load();
    };
    co_await c.untilAtMost(finished, std::nullopt);
    const QString line = co_await result;
    if (!line.isEmpty()) {
        c.print(line);
    }
    c.reply.set(u"file", QFileInfo(file.path).absoluteFilePath());
    co_return Unit{};
}

} // namespace stopline::app
