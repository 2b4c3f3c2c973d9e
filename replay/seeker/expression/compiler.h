#pragma once

#include "replay/seeker/expression/term.h"
#include "replay/seeker/expression/thread_view.h"

#include <map>

namespace stopline::expression {

struct Scope;

/// Evaluates an expression in a thread that stands at the address of its scope. It does not use libdw, so it
/// may run on any thread. Throws NoValue.
using Evaluator = Compiled<Number(const ThreadView&), Term>;

/// The lines on which variables are declared, by their names. A member of `this` has 0.
using Declarations = std::map<std::string, int>;

/// Throws Unsupported. `used` gets the variables that the names were taken for.
[[nodiscard]] Evaluator compile(const std::string& text, const Scope& scope, Declarations* used = nullptr);

} // namespace stopline::expression
