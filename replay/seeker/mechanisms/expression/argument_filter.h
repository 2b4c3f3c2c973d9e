// The peer and tag of a `catch`, as a condition at the first instruction of a function.
#pragma once

#include "replay/seeker/mechanisms/expression/term.h"

namespace stopline::expression {

/// A filter is "@", followed by tests of int arguments that must all hold. A test is VALUE COUNT, and then
/// REGISTER OFFSET for each argument that may have the value. With an offset of 0, the argument is in the
/// register itself.
[[nodiscard]] inline bool isArgumentFilter(std::string_view text) {
    return text.starts_with('@');
}

/// Throws Unsupported.
[[nodiscard]] Term compileArgumentFilter(const std::string& text);

} // namespace stopline::expression
