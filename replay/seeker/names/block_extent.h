#pragma once

#include "gdbmi/source/tokens.h"

#include <optional>
#include <span>

namespace stopline::names {

/// The last line at which a local variable of C or C++ is in scope. Nothing if its line lacks the name, or if
/// the preprocessor has a say.
[[nodiscard]] std::optional<int> lastLineOfScope(std::span<const source::Token> tokens, int line,
                                                 std::string_view name);

} // namespace stopline::names
