// Where a step ends in a function with inlined calls. See resources/docs/internals/languages.md.
#pragma once

#include "gdbmi/debuginfo/dwarf_lines.h"

namespace stopline::debuginfo {

struct StepTarget {
    std::uint64_t address = 0;
    int line = 0;
    bool inCaller = false;
};

/// The statements of the call that contains `address` and is inlined `depth` times, and the other statements
/// of the callers into which it is inlined. None if the function has no inlined calls but those that are
/// passed over.
/// If a statement with `line` begins at the address, its call is taken instead.
[[nodiscard]] std::vector<StepTarget> findStepTargets(DwarfLines& lines, std::uint64_t address,
                                                      std::size_t depth, int line);

} // namespace stopline::debuginfo
