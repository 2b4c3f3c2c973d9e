// The debug information that gdb's Python interface hides, as JSON for frames/dwarf.py.
#pragma once

#include "replay/seeker/questions/description/opened_code.h"

namespace stopline::description {

/// For frames/terms.py. Only integers are described.
[[nodiscard]] std::string jsonTerm(const expression::Term& term);

// These give `null` if the file is another build, or has no function there.

/// The variables in scope, with their locations and array bounds, and the call that the instruction makes.
[[nodiscard]] std::string describeFrame(const OpenedCode& code);
/// The result of findStepTargets(), with the address, the line and `inCaller` of each statement.
[[nodiscard]] std::string describeStepTargets(const OpenedCode& opened, std::size_t depth, int line);

} // namespace stopline::description
