// The user's assignment to a Python variable, which python/assign.py makes in the rank itself.
#pragma once

#include <span>

namespace stopline::preload {

/// Recognises an assignment by the script's first line. The library of an older image takes that for a
/// comment.
[[nodiscard]] bool isPythonAssignment(const char* script);

/// Call it in a thread that has stopped at a line. Replaces the script by its reply, or by an error if it
/// returns false. The script runs in the rank only after it has succeeded in a copy, so a failure changes
/// nothing.
bool runPythonAssignment(std::span<char> script);

} // namespace stopline::preload
