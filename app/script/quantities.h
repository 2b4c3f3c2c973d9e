// Durations and sizes with Qt's text and our errors. gdbmi/base/quantities reads them.
#pragma once

#include "gdbmi/base/quantities/quantities.h"
#include "gdbmi/base/tasks/result.h"

namespace stopline::app {

using quantity::BareNumber;

[[nodiscard]] Result<std::chrono::nanoseconds> readExactDuration(const QString& text, BareNumber bare);
/// It rounds up, so only zero gives zero.
[[nodiscard]] Result<std::chrono::milliseconds> readDuration(const QString& text, BareNumber bare);
[[nodiscard]] Result<quint64> readSize(const QString& text);

/// Returns "`TEXT`" for a message, followed by the cause if the result is an error that has one.
template <typename T>
[[nodiscard]] QString refusedText(const QString& text, const Result<T>& result) {
    const QString cause = result ? QString() : result.error().text;
    return u'`' + text + u'`' + (cause.isEmpty() ? cause : QStringLiteral(": ") + cause);
}

} // namespace stopline::app
