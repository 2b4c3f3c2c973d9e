// The inputs that enter the computation of a value in the time loop.
#pragma once

#include "replay/analyses/explain/inputs/input_source.h"

#include <optional>
#include <vector>

namespace stopline::replay {

struct Parameter {
    InputSource source;
    OriginChoice operand;
    Trail user; ///< It ends at the statement with that operand.
    int depth = 0;
    /// The statement that adds a multiple of it to a value, as an integrator or a relaxation does.
    std::optional<Trail> update = {};
};

enum class ParameterScope : std::uint8_t { Nearest, AlsoNearby };
/// Returns the nearest parameters first. It gives those that it has found within its part of the time.
Task<std::vector<Parameter>> findParameters(Inquest& inquest, const Trail& statement, ParameterScope scope);
/// Adds a step for each of the first few inputs, and returns a sentence with them. It is empty if there are
/// none.
QString addParameters(explain::Verdict& verdict, const std::vector<Parameter>& parameters);

} // namespace stopline::replay
