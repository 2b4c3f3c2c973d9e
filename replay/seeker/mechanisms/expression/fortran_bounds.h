// The bounds that the source gives to arrays and loops. They serve where the optimiser has dropped its own.
#pragma once

#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::expression {

using Tokens = std::span<const source::Token>;

/// At each separator outside of parentheses.
[[nodiscard]] std::vector<Tokens> splitTokens(Tokens tokens, std::string_view separator);
[[nodiscard]] std::string textOfTokens(Tokens tokens);
/// By an assignment, as a loop's counter, by an allocation or by a READ. Calls do not count.
[[nodiscard]] bool mayDefine(const source::Statement& statement, const std::string& name);

/// For an explicit-shape array of the scope's procedure. Nothing if the procedure can change a variable in
/// its bounds. Throws Unsupported.
[[nodiscard]] std::optional<FortranArray> arrayAsDeclared(const std::string& name, const Object& whole,
                                                          const Scope& scope);

} // namespace stopline::expression
