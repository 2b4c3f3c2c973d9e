// Qt has no way to name a file whose name is not UTF-8. This program therefore defines the functions of libc
// that take or return a path. They translate between escaped text (gdbmi/base/native/native_text.h) and
// bytes.
#pragma once

#include <QStringList>

namespace stopline::app {

/// Escapes the environment, which child processes get back unchanged. Returns the escaped arguments without
/// the program's name. Call it first in main().
[[nodiscard]] QStringList enterLibcBorder(int argc, char** argv);

} // namespace stopline::app
