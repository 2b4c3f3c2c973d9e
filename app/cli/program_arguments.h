// Turns the bytes with which the program was started into Qt's text.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QStringList>

namespace stopline::app {

/// Returns the arguments without the program's name. It fails if Qt would change an argument, the working
/// directory or TMPDIR, because the job would then get other words or use other files than the user has
/// named.
[[nodiscard]] Result<QStringList> readArguments(int argc, char** argv);

} // namespace stopline::app
