#include "app/script/quantities.h"

#include "gdbmi/base/tasks/task.h"

namespace stopline::app {

Result<std::chrono::nanoseconds> readExactDuration(const QString& text, BareNumber bare) {
    const auto time = quantity::durationOf(text.toStdString(), bare);
    if (!time) {
        return failure(QString::fromStdString(time.error()));
    }
    return *time;
}

Result<std::chrono::milliseconds> readDuration(const QString& text, BareNumber bare) {
    const auto time = readExactDuration(text, bare);
    if (!time) {
        return time.error();
    }
    return std::chrono::ceil<std::chrono::milliseconds>(time.value());
}

Result<quint64> readSize(const QString& text) {
    const auto bytes = quantity::bytesOf(text.toStdString());
    if (!bytes) {
        return failure(QString::fromStdString(bytes.error()));
    }
    return quint64{*bytes};
}

} // namespace stopline::app
