#pragma once

#include "gdbmi/source/tokens.h"

#include <optional>
#include <span>

namespace stopline::names {

/// The last line at which a local variable of C or C++ is in scope. Nothing if its line lacks the name, or if
/// the preprocessor has a say.
[[nodiscard]] std::optional<int> lastLineOfScope(std::span<const source::Token> tokens, int line,
                                                 std::string_view name);
/// The line has the name in a declaration with `static`.
[[nodiscard]] bool declaresStaticAt(std::span<const source::Token> tokens, int line, std::string_view name);
/// The class whose definition begins at the line has such a static variable.
[[nodiscard]] bool hasStaticMember(std::span<const source::Token> tokens, int line, std::string_view name);

} // namespace stopline::names
