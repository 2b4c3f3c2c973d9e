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
    // These two describe a number or an array of numbers. For other types, `values` is Raw.
    std::string elementType;
    trace::ValueClass values = trace::ValueClass::Raw;
    std::uint64_t elementBytes = 0; ///< It is also set for elements that are not numbers.
    bool fortran = false;
    bool inCommonBlock = false;
    bool parameter = false;
    /// A struct or an array of structs lists the numbers and arrays of numbers in one struct here, at any
    /// depth. Each has its offset as its address, and a name such as ".position.x".
    std::vector<ProgramVariable> members;
};

/// A call as the source has it.
struct WrittenCall {
    std::string name; ///< It is in lower case.
    int arguments = 0;
};

} // namespace stopline::debuginfo
