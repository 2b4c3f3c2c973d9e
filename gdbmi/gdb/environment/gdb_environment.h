// The environment of a gdb. Environment modules set variables for the program that would break gdb.
#pragma once

#include <string>
#include <vector>

namespace stopline::agent {

struct GdbEnvironment {
    std::vector<std::string> variables; ///< Each has the form NAME=VALUE.
    std::vector<std::string> options;   ///< They go on gdb's command line.
};

/// `gdb` is a path, or a name that is searched in the PATH of `inherited`.
[[nodiscard]] GdbEnvironment gdbEnvironment(const std::string& gdb,
                                            const std::vector<std::string>& inherited);
/// This overload serves a gdb that inherits this process's environment.
[[nodiscard]] GdbEnvironment gdbEnvironment(const std::string& gdb);

} // namespace stopline::agent
