#pragma once

#include "gdbmi/expression/number.h"
#include "gdbmi/expression/thread_view.h"

namespace stopline::expression {

struct Scope;

/// Evaluates an expression in a thread that stands at the address of its scope. It does not use libdw, so it
/// may run on any thread. Throws NoValue.
using Evaluator = std::function<Number(const ThreadView&)>;

/// Throws Unsupported.
[[nodiscard]] Evaluator compile(const std::string& text, const Scope& scope);

} // namespace stopline::expression
