// pdb's commands, which the prompt takes while the selected frame is one of Python.
#pragma once

#include "app/dispatch/registry.h"

namespace stopline::app {

/// Returns true for a breakpoint in a Python file, which may have pdb's condition also before the job has
/// started.
[[nodiscard]] bool isPythonBreakpoint(const QString& line);
/// Returns true if the line needs no stopped frame, so that it is translated at any time in a Python job.
[[nodiscard]] bool isFramelessPdbLine(const QString& line);
/// Returns the position of pdb's separator `;;` outside strings; -1 if there is none.
[[nodiscard]] qsizetype findPdbSeparator(const QString& line);

/// Returns the line as a verb. It is unchanged if pdb and Stopline agree. An error is advice for a command
/// that has no counterpart.
[[nodiscard]] Result<QString> translatePdbLine(const Registry& registry, const QString& line);

} // namespace stopline::app
