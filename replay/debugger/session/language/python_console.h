// gdb's commands in a Python frame, where gdb sees none of the variables.
#pragma once

#include "replay/debugger/session/language/language.h"

namespace stopline::replay {

/// Answers the commands that take an expression, such as print/x and ptype. `runInGdb` gets the others.
void consoleInPython(FrameContext in, const QString& command,
                     const std::function<void(const Language::Handler<QString>&)>& runInGdb,
                     const Language::Handler<QString>& handler);

} // namespace stopline::replay
