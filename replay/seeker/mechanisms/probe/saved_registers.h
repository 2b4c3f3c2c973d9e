#pragma once

#include <string>

namespace stopline::seek {

/// All registers that the kernel saves for a stopped thread, in a form that is only good for comparisons.
[[nodiscard]] std::string savedRegistersOf(int thread);

} // namespace stopline::seek
