// The output of `--batch --json`. Each function returns one object on one line.
#pragma once

#include "app/dispatch/reply.h"
#include "app/dispatch/script_line.h"

namespace stopline::app {

[[nodiscard]] QString replyJsonLine(const ScriptLine& line, const Reply& reply);
/// For a line that cannot be parsed.
[[nodiscard]] QString invalidJsonLine(int number, const QString& message);
/// For a failure before the first line or after the last.
[[nodiscard]] QString failureJsonLine(const Error& error);

} // namespace stopline::app
