#pragma once

#include "gdbmi/source/source_file.h"

#include <set>

namespace stopline::expression {

/// Returns true if the line lies in a branch of an #if that the preprocessor has left out. `compiled` has the
/// lines of its function that are in the line table. A branch without any was left out if another branch has
/// some, or if the compiler `marksStatements` even when they need no code.
[[nodiscard]] bool isUncompiled(const std::vector<source::Statement>& statements, int line,
                                const std::set<int>& compiled, bool marksStatements);

} // namespace stopline::expression
