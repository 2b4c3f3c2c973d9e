// pdb's commands, which the prompt takes while the selected frame is one of Python.
#pragma once

#include "app/dispatch/registry.h"

namespace stopline::app {

/// A breakpoint in a Python file, which may have pdb's condition also before the job has started.
[[nodiscard]] bool isPythonBreakpoint(const QString& line);
/// It needs no stopped frame, so it is translated at any time in a Python job.
[[nodiscard]] bool isFramelessPdbLine(const QString& line);
/// The position of pdb's separator `;;` outside strings; -1 if there is none.
[[nodiscard]] qsizetype findPdbSeparator(const QString& line);

/// The line as a verb. It is unchanged if pdb and Stopline agree. An error is advice for a command that has
/// no counterpart.
[[nodiscard]] Result<QString> translatePdbLine(const Registry& registry, const QString& line);

} // namespace stopline::app
