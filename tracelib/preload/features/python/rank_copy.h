// Runs Python code in a copy of the rank that is thrown away, so that the code cannot change the program.
#pragma once

#include "tracelib/preload/base/function_ref.h"

#include <span>

namespace stopline::preload {

/// Any thread may call it at any instruction. In the copy, `work` has the interpreter's lock and writes a
/// terminated text into its argument, which then arrives in `reply`. Returns false if the copy has failed;
/// `reply` then says why.
bool runInCopy(Call<std::span<char>> work, std::span<char> reply);

/// Call it in the copy. Returns true if the rank itself would have waited for another thread to take the
/// interpreter's lock.
[[nodiscard]] bool hasCopyAwaitedThread();

} // namespace stopline::preload
