#pragma once

#include "gdbmi/debuginfo/code_line.h"

#include <string_view>

namespace stopline::debuginfo {

/// A header of the system or of the compiler.
[[nodiscard]] bool isLibrarySource(std::string_view path);

/// The user's statements at an address. Inlined accessors and functions of library headers are *passed over*:
/// they count as part of the statement that calls them.
struct Statements {
    CodeLine own;                      ///< of the instruction
    int passedFrames = 0;              ///< inlined calls in `own` that contain the instruction
    std::vector<CodeLine> starts = {}; ///< those that begin at the address, in their order
};

} // namespace stopline::debuginfo
