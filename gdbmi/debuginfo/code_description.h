// The debug information that gdb's Python interface hides, as JSON for resources/gdb/stopline_dwarf.py.
#pragma once

#include <cstdint>
#include <string>

namespace stopline::debuginfo {

/// An instruction in a process. Addresses in the descriptions are those of that process too.
struct LoadedCode {
    std::string file;       ///< with the debug information
    std::string buildId;    ///< empty: unknown
    std::uint64_t text = 0; ///< where the section .text is loaded
    std::uint64_t address = 0;
};

// These give `null` if the file is another build, or has no function there.

/// The variables in scope, with their locations and array bounds, and the call that the instruction makes.
[[nodiscard]] std::string describeFrame(const LoadedCode& code);
/// The C and C++ functions of this name, with the expressions that they return. Only the instruction's unit
/// is searched, unless it lacks the members of the class `owner`.
[[nodiscard]] std::string describeFunctions(const LoadedCode& code, const std::string& name,
                                            const std::string& owner);
/// The address, the line and `inCaller` of each result of findStepTargets().
[[nodiscard]] std::string describeStepTargets(const LoadedCode& code, std::size_t depth, int line);

} // namespace stopline::debuginfo
