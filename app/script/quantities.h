// The readers of all durations and sizes that users type. resources/docs/command-line.md lists the forms.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <chrono>

namespace stopline::app {

/// The meaning of a duration without a unit. Zero needs none.
enum class BareNumber : std::uint8_t { IsSeconds, IsRefused };

// An error of these two is a clause that names the cause, such as "a comma is ambiguous". It is empty if the
// text resembles no duration or size at all.

/// Reads forms such as 500ms, 1.5h, "1h 30min", and Slurm's 01:30:00 and 2-12:00:00.
[[nodiscard]] Result<std::chrono::milliseconds> readDuration(const QString& text, BareNumber bare);
/// Reads forms such as 4096, 1.5G, 8GB and "8 GiB". All units are powers of 1024.
[[nodiscard]] Result<quint64> readSize(const QString& text);

/// Returns "`TEXT`" for a message, followed by the cause if the result is an error that has one.
template <typename T>
[[nodiscard]] QString refusedText(const QString& text, const Result<T>& result) {
    const QString cause = result ? QString() : result.error().text;
    return u'`' + text + u'`' + (cause.isEmpty() ? cause : QStringLiteral(": ") + cause);
}

} // namespace stopline::app
