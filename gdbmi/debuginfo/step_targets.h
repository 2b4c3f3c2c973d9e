// The statements at which a step can end. See resources/docs/internals/languages.md.
#pragma once

#include "gdbmi/debuginfo/dwarf_lines.h"

namespace stopline::debuginfo {

struct StepTarget {
    std::uint64_t address = 0;
    int line = 0;
    bool inCaller = false;
};

struct StepTargets {
    std::vector<StepTarget> statements = {};
    bool hasInlinedCalls = false; ///< Calls that are passed over do not count.
};

/// The statements of the call that contains `address` and is inlined `depth` times, and the other statements
/// of the callers into which it is inlined.
/// If a statement with `line` begins at the address, its call is taken instead.
[[nodiscard]] StepTargets findStepTargets(DwarfLines& lines, std::uint64_t address, std::size_t depth,
                                          int line);

} // namespace stopline::debuginfo
