#pragma once

#include "gdbmi/debuginfo/code_line.h"

#include <string_view>

namespace stopline::debuginfo {

/// Returns true for a header of the system or of the compiler.
[[nodiscard]] bool isLibrarySource(std::string_view path);

/// The user's statements at an address. Inlined accessors and functions of library headers are *passed over*:
/// they count as part of the statement that calls them.
struct Statements {
    CodeLine own;                      ///< This is the statement of the instruction.
    int passedFrames = 0;              ///< This many inlined calls in `own` contain the instruction.
    std::vector<CodeLine> starts = {}; ///< These statements begin at the address, in this order.
};

} // namespace stopline::debuginfo
