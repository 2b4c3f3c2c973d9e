// The functions that reduce an array to a number, on one rank and over all ranks.
#pragma once

#include "replay/seeker/mechanisms/expression/compiler.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <set>

namespace stopline::expression {

struct Reduction {
    enum class Kind : std::uint8_t { Sum, Min, Max, Count, Any };

    Kind kind = Kind::Sum;
    bool widens = true; ///< A sum has 64 bits. Fortran's own has the type of its elements.
    bool takesScalar = false;

    [[nodiscard]] Term of(const Elements& elements, Term::Order order) const;
};

/// `stopline_sum` is one rank's part of `allsum`, and likewise for the others. No program hides these names.
inline constexpr std::string_view kRankPartPrefix = "stopline_";

/// Returns nothing unless the call reduces an array of one rank.
[[nodiscard]] std::optional<Reduction> reductionOf(const Syntax& call, const Scope& scope);

/// An expression in two stages. Each rank computes the operands, and the formula combines them.
struct RankFormula {
    struct Operand {
        Syntax syntax;
        /// The formula needs this reduction of all ranks' values. Without one, it takes a rank's own value.
        std::optional<Reduction::Kind> overRanks = {};
    };

    Syntax formula;
    std::vector<Operand> operands = {};

    /// The name by which the formula refers to an operand.
    [[nodiscard]] static std::string nameOf(std::size_t operand) { return '#' + std::to_string(operand); }
};

/// Returns `allsum` and the other names of reductions over ranks.
[[nodiscard]] std::set<std::string> namesOverRanks();
/// `hidden` has those of these names that belong to the program. Throws Unsupported.
[[nodiscard]] RankFormula splitAtRanks(const Syntax& syntax, const std::set<std::string>& hidden);

} // namespace stopline::expression
