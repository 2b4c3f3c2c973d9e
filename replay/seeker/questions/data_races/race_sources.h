// What the source tells about a race, where optimised code and its debug information do not.
#pragma once

#include "gdbmi/source/source_file.h"

#include <optional>

namespace stopline::races {

/// The left side of the only assignment in a line, as written. Empty unless it has a subscript.
[[nodiscard]] std::string assignedElement(const source::SourceFile& file, int line);

struct ScalarUse {
    int assignment = 0;  ///< the first line that sets it
    int read = 0;        ///< The next line that reads it, or zero if none does.
    bool varies = false; ///< its value depends on a loop's counter or on a branch
};
/// Looks in the parallel region that begins at `first` and has code up to `last`. Returns nothing if the
/// variable is not set there.
[[nodiscard]] std::optional<ScalarUse> useOfScalar(const source::SourceFile& file, const std::string& name,
                                                   int first, int last);

} // namespace stopline::races
