// Finding the variable at an address.
#pragma once

#include "tracelib/format/logs/check_log.h"

#include <string>
#include <vector>

namespace stopline::debuginfo {

struct ProgramVariable {
    std::string name;
    std::uint64_t address = 0;
    std::uint64_t bytes = 0;
    // Of a number or an array of numbers; otherwise `values` is Raw.
    std::string elementType;
    trace::ValueClass values = trace::ValueClass::Raw;
    std::uint64_t elementBytes = 0; ///< also of other elements
    bool fortran = false;
    bool inCommonBlock = false;
    bool parameter = false;
    /// Of a struct, or of the elements of an array of structs: the numbers and arrays of numbers in it, at
    /// any depth. Each has its offset as its address, and a name such as ".position.x".
    std::vector<ProgramVariable> members;
};

/// A call as the source has it.
struct WrittenCall {
    std::string name; ///< in lower case
    int arguments = 0;
};

} // namespace stopline::debuginfo
