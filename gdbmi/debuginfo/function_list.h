// The functions that a program defines, for searches by name.
#pragma once

#include <atomic>
#include <map>
#include <string>

namespace stopline::debuginfo {

struct FunctionList {
    /// The first lines of the functions, by source file and name. A name of C++ has its parameters.
    std::map<std::string, std::multimap<std::string, int>> files;
    bool lacksUnits = false; ///< A .dwo file cannot be read.
};

/// Lists the functions of a program or library, without those in system headers. The list ends early once
/// `cancelled` is set.
[[nodiscard]] FunctionList listFunctions(const std::string& path, const std::atomic<bool>& cancelled);

} // namespace stopline::debuginfo
