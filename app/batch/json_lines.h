// The output of `--batch --json`. Each function returns one object on one line.
#pragma once

#include "app/dispatch/reply.h"
#include "app/dispatch/script_line.h"

namespace stopline::app {

[[nodiscard]] QString replyJsonLine(const ScriptLine& line, const Reply& reply);
/// Use it for a line that cannot be parsed.
[[nodiscard]] QString invalidJsonLine(int number, const QString& message);
/// Use it for a failure before the first line or after the last. `request` is the number of a served run's
/// request.
[[nodiscard]] QString failureJsonLine(const Error& error, int request = 0);

} // namespace stopline::app
