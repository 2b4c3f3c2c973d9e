// Names of functions as their authors wrote them, from the names that linkers see.
#pragma once

#include <string>
#include <string_view>

namespace stopline::debuginfo {

/// Demangles C++ names and the procedures of gfortran and Flang (`__heat_MOD_step` and `_QMheatPstep` become
/// `heat::step`). Parameters and, for templates, the return type are left out, as gdb does in a stack. Other
/// names come back unchanged.
[[nodiscard]] std::string readableFunctionName(std::string_view linkageName);

/// A function of C++ with its parameters, and without a return type. Empty for a name that is not mangled.
[[nodiscard]] std::string functionSignature(std::string_view linkageName);

/// The symbol of a Fortran main program, which `main` calls.
[[nodiscard]] inline bool isFortranMain(std::string_view linkageName) {
    return linkageName == "MAIN__" || linkageName == "_QQmain";
}

/// What is left of a demangled C++ function without its parameters, qualifiers and return type.
[[nodiscard]] std::string withoutParameters(std::string_view demangled);

} // namespace stopline::debuginfo
