#pragma once

#include <string>
#include <vector>

namespace stopline::debuginfo {

struct StructPadding {
    std::string name;
    std::vector<bool> unused; ///< It has an entry for each byte of the structure.
};

/// The program's own structures with padding that the variables of a function have, point to or contain.
/// `function` may be qualified. Empty if the file has no debug information about it.
[[nodiscard]] std::vector<StructPadding> paddedStructsOf(const std::string& program,
                                                         const std::string& function);

} // namespace stopline::debuginfo
