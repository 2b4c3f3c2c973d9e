// The bounds that the source gives to arrays and loops. They serve where the optimiser has dropped its own.
#pragma once

#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::expression {

using Tokens = std::span<const source::Token>;

/// Splits at each separator outside of parentheses.
[[nodiscard]] std::vector<Tokens> splitTokens(Tokens tokens, std::string_view separator);
[[nodiscard]] std::string textOfTokens(Tokens tokens);
/// A definition is an assignment, a use as a loop's counter, an allocation or a READ. Calls do not count.
[[nodiscard]] bool mayDefine(const source::Statement& statement, const std::string& name);

/// For an explicit-shape array of the scope's procedure. Nothing if the procedure can change a variable in
/// its bounds. Throws Unsupported.
[[nodiscard]] std::optional<FortranArray> arrayAsDeclared(const std::string& name, const Object& whole,
                                                          const Scope& scope);

} // namespace stopline::expression
